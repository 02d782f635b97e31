// Implements the `mc admin policy` requests that attach policies to users and groups, detach them,
// and list who has which policy. It also has the helpers with which the responses about users and
// groups show their policies. Requests are authorized and planned in a `Scene`
// (mcadmin/people/scene.h).
#pragma once

#include "mcadmin/people/requests.h"
#include "mcadmin/people/scene.h"

namespace hamster::mcadmin::people {

// A user's right to create and use buckets of its own. It is a flag, but is shown like a policy.
inline constexpr std::string_view kOwnBuckets = "ownbuckets";

// Returns the names of the policies, sorted and separated by commas. It includes those that MinIO
// could not have, such as inline policies.
std::string policies_text(const Entity& holder);
json::array names_json(const std::vector<Entity>& entities);  // sorted
Outcome<std::vector<Entity>> groups_of(const Scene& scene, const Entity& user);
// Returns the IAM actions that a deletion needs. IAM deletes only a user or group without policies,
// so they include removing each policy.
std::vector<Need::OfIam> iam_needs_to_delete(const Entity& holder);
// Removes `kOwnBuckets` when a user gets its first policy or group, as the admin API does: a user
// who is given `readonly` is not meant to write.
void end_own_buckets(Entity* holder);

enum class Way : std::uint8_t { kAttach, kDetach, kSet };
// Attaches, detaches or replaces all the named policies in one command.
Outcome<> change_policies(Scene& scene, const PoliciesWish& wish, Way way);
// If all three lists are empty, it lists the users and groups of every policy.
Outcome<> list_holders(Scene& scene, const Names& users, const Names& groups,
                       const Names& policies);

}  // namespace hamster::mcadmin::people
