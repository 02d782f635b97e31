// Rehearses a declaration on a view: which of its things must change, in which order, and how.
// Not for a loop.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "admin/ops/declare/apply.h"
#include "admin/ops/declare/next_command.h"

namespace hamster::admin::declare {

// More than the settings of a bucket, which needs most.
inline constexpr int kMostCommandsOfThing = 32;

inline constexpr const char* kSecretChanges = "~ a secret changes";  // a line of a difference

// A thing of the declaration, into which it points.
struct Item {
    DeclaredThing thing;
    std::uint32_t line;
    std::function<Next(Attempt&)> plan;

    // Ready to be proposed, if the caller may give what it gives.
    Result<proto::Command> next(Attempt& at) const;
};

struct Plan {
    AppliedDeclaration answer;
    std::vector<Item> items;  // one for each of its changes
};
// kInvalid, with all faults.
Result<Plan> plan_of(const Attempt& start, const std::string& source);
// Only what plan_of() would refuse.
Result<std::vector<transfer::DeclarationFault>> faults_of(const Attempt& start);

// Of an answer that is not OK.
std::string why_refused(const proto::Answer& answer);

}  // namespace hamster::admin::declare
