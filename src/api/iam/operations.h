// The table of all operations of the IAM and STS APIs, and their dispatch. For an IAM operation,
// perform() looks up the entity that the request names, and authorizes the action `iam:NAME` on it
// before the handler runs, so no handler can forget that. STS operations do their own authorization
// (sts.h).
#pragma once

#include <span>
#include <string_view>

#include "iam/call.h"

namespace hamster::iam {

// How an operation finds the entity on which it acts.
enum class SubjectLookup : std::uint8_t {
    kNew,      // an entity that it creates
    kNamed,    // an existing entity that the request names
    kCaller,   // like kNamed, or the caller if the request names none
    kKey,      // the user of an access key
    kAll,      // all of a kind
    kSession,  // none: a signed STS request
    kToken,    // none: an STS request with a web identity token instead of a signature
};

struct Operation {
    std::string_view name;
    SubjectLookup about;
    Entity::Kind kind;
    Outcome<> (*run)(Call& call);
    // If `run` is null: the name of the XML list to return empty, because Hamster has no such
    // things.
    std::string_view empty_list = {};
    [[nodiscard]] bool is_of_sts() const {
        return about == SubjectLookup::kSession || about == SubjectLookup::kToken;
    }
    // Whether the operation changes nothing. It is valid only for IAM, not for STS.
    [[nodiscard]] bool only_reads() const {
        return name.starts_with("Get") || name.starts_with("List");
    }
};

std::span<const Operation> all_operations();
// Returns null if there is no such operation.
const Operation* find_operation(std::string_view name);
Outcome<> perform(const Operation& operation, Call& call);

}  // namespace hamster::iam
