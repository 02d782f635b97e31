// What of the first site has not followed to this one, and the operator's decisions about it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "admin/call.h"
#include "admin/fields.h"

namespace hamster::admin {

struct ConsentItem {
    std::string digest{};  // 32 hex digits; of all that is shown here but the state
    // waiting:  it could weaken, expire or publish the copy; accept or refuse it
    // conflict: it cannot follow; mend it, or refuse it
    // refused:  a chosen difference; if it was waiting, it can still be accepted
    // accepted: it is about to be done
    // note:     it never follows; there is nothing to decide
    std::string state{};
    bool can_be_accepted = false;
    std::string kind{};  // bucket, user, key, group, role, policy, provider, master-key, cluster
    std::string name{};
    std::string what{};  // of it: lifecycle, policy, object-lock, ...; empty: all of it
    std::string why{};   // a sentence
    std::string now{};   // these two for people; they may have several lines, or be empty
    std::string proposed{};
    std::uint64_t since_ms = 0;
    Fields fields() {
        return {{"digest", &digest},    {"state", &state}, {"can_be_accepted", &can_be_accepted},
                {"kind", &kind},        {"name", &name},   {"what", &what},
                {"why", &why},          {"now", &now},     {"proposed", &proposed},
                {"since_ms", &since_ms}};
    }
};
struct ConsentQuery {
    std::string after{};  // `next` of the page before
    Fields fields() { return {{"after", &after, kOrNull}}; }
};
struct ConsentList {
    std::vector<ConsentItem> items{};
    std::string next{};  // empty: this is the last page
    Fields fields() { return {{"items", &items}, {"next", &next}}; }
};
// A promoted site still lists what had not followed. Only changes of versions can be decided there.
runtime::Task<Result<ConsentList>> list_consent(Call* node, ConsentQuery request);

// Whole digests. kNotFound if one is not listed any more: then none is decided.
struct ConsentDecision {
    std::vector<std::string> accept{};
    std::vector<std::string> refuse{};
    Fields fields() { return {{"accept", &accept}, {"refuse", &refuse}}; }
};
runtime::Task<Result<Nothing>> decide_consent(Call* node, ConsentDecision request);

}  // namespace hamster::admin
