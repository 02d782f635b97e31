// A user or role gets nothing that policies gave to an earlier one of its name. Before a name is
// used again, those grants are turned into grants to an id that nobody has (docs/adr/0107).
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "access/policy.h"
#include "iam/fault.h"
#include "meta/group.h"

namespace hamster::iam {

struct Newcomer {
    proto::Entity entity;
    // Their policies are meant for the new one. As OldGrant::holder.
    std::set<std::string> spared{};
};
// The user or role that the command makes, renames or moves. It reads a few rows.
Result<std::optional<Newcomer>> newcomer_in(const meta::View& view, const proto::Command& command);

// The policy with its grants to the name of this user or role ended. nullopt: it has none.
std::optional<std::string> without_grants_to(const proto::Entity& entity,
                                             const std::string& document, access::PolicyKind kind);

struct OldGrant {
    std::string holder;     // "bucket NAME" or "role NAME"
    proto::Command ending;  // it is refused if the policy has changed since the view
};
// None if somebody has the name now. It reads all buckets and roles: not for a loop.
Result<std::vector<OldGrant>> old_grants(const meta::View& view, const Newcomer& newcomer);

// Until a view has none, beginning with this one. `pool` as for change().
runtime::Task<Outcome<>> end_old_grants(meta::Group* group, runtime::BlockingPool* pool,
                                        meta::View view, Newcomer newcomer);

}  // namespace hamster::iam
