// Makes and changes lasting keys, for users and for service accounts alike. The rules by which a
// limited key makes no wider one are all here.
#pragma once

#include "mcadmin/people/requests.h"
#include "mcadmin/people/scene.h"

namespace hamster::mcadmin::people {

// Root has no stored keys. This user holds its service accounts, and comes with the first one.
inline constexpr std::string_view kUserOfRoot = "root-service-accounts";
// It has that name, and nobody but an administrator can have given it its rights.
bool stands_for_root(const Entity& user);

// For a user that is being made, in the same command. The caller has authorized that.
Outcome<iam::KeyPair> plan_user_with_key(Scene& scene, Entity user, const KeyWish& wish);
// These authorize themselves. `is_own`: the caller's user needs no Allow for it.
Outcome<iam::KeyPair> plan_new_key(Scene& scene, const Entity& user, KeyWish wish);
Outcome<> plan_key_change(Scene& scene, const Entity& user, const proto::Credential& old,
                          const KeyWish& wish, bool is_own);

std::unexpected<iam::Fault> no_such_account();
// Whether the key that signs has neither a policy nor an end.
bool is_unlimited(const Scene& scene);

}  // namespace hamster::mcadmin::people
