// Which users and groups hold which policies.
#pragma once

#include "mcadmin/people/requests.h"
#include "mcadmin/people/scene.h"

namespace hamster::mcadmin::people {

inline constexpr std::string_view kOwnBuckets = "ownbuckets";

// Sorted, with commas between them. Also those that MinIO could not have.
std::string policies_text(const Entity& holder);
json::array names_json(const std::vector<Entity>& entities);  // sorted
Outcome<std::vector<Entity>> groups_of(const Scene& scene, const Entity& user);
// IAM deletes only who has no policies left.
std::vector<Need::OfIam> iam_needs_to_delete(const Entity& holder);
// As the admin API does with a user's first policy or group: `readonly` is to mean that.
void end_own_buckets(Entity* holder);

enum class Way : std::uint8_t { kAttach, kDetach, kSet };
// All of them in one command.
Outcome<> change_policies(Scene& scene, const PoliciesWish& wish, Way way);
// With no names at all: those of all policies.
Outcome<> list_holders(Scene& scene, const Names& users, const Names& groups,
                       const Names& policies);

}  // namespace hamster::mcadmin::people
