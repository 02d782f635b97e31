// The IAM operations on the identity-based policies of a user, group or role: its inline policies,
// and the managed policies that are attached to it. One function serves all three kinds, for
// example PutUserPolicy, PutGroupPolicy and PutRolePolicy. Each is a handler in the table of
// operations.h, which has authorized the request and put the entity in `call.subject`.
#pragma once

#include "iam/call.h"

namespace hamster::iam {

Outcome<> put_inline_policy(Call& call);
Outcome<> get_inline_policy(Call& call);
Outcome<> delete_inline_policy(Call& call);
Outcome<> list_inline_policies(Call& call);
Outcome<> attach_policy(Call& call);
Outcome<> detach_policy(Call& call);
Outcome<> list_attached_policies(Call& call);

}  // namespace hamster::iam
