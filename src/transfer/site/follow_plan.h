// The commands of one pass of a second site's job. A pass either changes something, or notes what
// is left: so the operator sees a difference only as it stays. Pure but for nonces and new ids.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "transfer/site/description_steps.h"
#include "transfer/site/goal.h"

namespace hamster::transfer {

struct FollowPlan {
    std::string pairing;
    std::uint64_t revision = 0;           // for Command.follows_at; each command adds 1
    std::vector<proto::Command> opening;  // the marks: nothing is ever here without its mark
    std::vector<DescriptionStep> steps;
    std::vector<proto::Command> differences;
    proto::FollowedState state;
    bool adopts = false;
    bool has_all_buckets = true;  // else some that may differ are left to the next passes
};
FollowPlan plan_following(const Situation& at, const iam::KeyMaker& maker);

// After a pass in which no step was done. `revision`: the present one. `failures`: texts by item.
std::vector<proto::Command> closing_of(const FollowPlan& plan, std::uint64_t revision,
                                       const std::map<std::string, std::string>& failures);

}  // namespace hamster::transfer
