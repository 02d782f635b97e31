// A user or role gets nothing that policies gave to an earlier one of its name. Before a name is
// used again, those grants are turned into grants to an id that nobody has (docs/adr/0107).
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "access/policy.h"
#include "iam/fault.h"
#include "meta/group.h"

namespace hamster::iam {

// Which buckets and roles name which users and roles, so that many newcomers cost one reading of
// all policies. A policy can name only those who exist, so a later one has no old grants.
class GrantIndex {
  public:
    // It reads all buckets and roles: not for a loop.
    static Result<GrantIndex> of(const meta::View& view);

    // Both may name too many.
    [[nodiscard]] std::set<std::string> buckets_naming(const proto::Entity& entity) const;
    [[nodiscard]] std::set<std::string> roles_naming(const proto::Entity& entity) const;

  private:
    // By each part of an ARN between slashes.
    std::map<std::string, std::set<std::string>> buckets_;
    std::map<std::string, std::set<std::string>> roles_;
};

struct Newcomer {
    proto::Entity entity;
    // Whether the policy of this OldGrant::holder is meant for the new one. It may be empty.
    std::function<bool(const std::string&)> is_spared{};
    // Null: all policies are read.
    const GrantIndex* index = nullptr;
};
// The user or role that the command makes, renames or moves. It reads a few rows.
Result<std::optional<Newcomer>> newcomer_in(const meta::View& view, const proto::Command& command);

// The policy with its grants to the name of this user or role ended. nullopt: it has none.
std::optional<std::string> without_grants_to(const proto::Entity& entity,
                                             const std::string& document, access::PolicyKind kind);

// Does the same for each user and role that it names, and that is gone.
Result<void> end_dead_grants(const meta::View& view, access::PolicyKind kind,
                             std::string* document);

struct OldGrant {
    std::string holder;     // "bucket NAME" or "role NAME"
    proto::Command ending;  // it is refused if the policy has changed since the view
};
// None if somebody has the name now. Not for a loop.
Result<std::vector<OldGrant>> old_grants(const meta::View& view, const Newcomer& newcomer);

// Until a view has none, beginning with this one. `pool` as for change().
runtime::Task<Outcome<>> end_old_grants(meta::Group* group, runtime::BlockingPool* pool,
                                        meta::View view, Newcomer newcomer);

}  // namespace hamster::iam
