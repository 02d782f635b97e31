// The IAM operations that create, get, list, update and delete users, groups and roles. Managed
// policies and identity providers are "entities" too, and reuse some of these functions. Each
// function is a handler in the table of operations.h, which has authorized the request and put the
// entity in `call.subject`.
#pragma once

#include "iam/call.h"

namespace hamster::iam {

// Serves CreateGroup and UpdateRoleDescription: saves the entity with the request's description,
// and returns it.
Outcome<> save_described(Call& call);
Outcome<> create_user(Call& call);
Outcome<> create_role(Call& call);
Outcome<> get_user(Call& call);
Outcome<> list_entities(Call& call);
Outcome<> rename_entity(Call& call);
Outcome<> update_role(Call& call);
// Serves UpdateAssumeRolePolicy.
Outcome<> update_trust(Call& call);
Outcome<> delete_entity(Call& call);

}  // namespace hamster::iam
