// The IAM operations on managed policies and their versions. A managed policy exists on its own,
// and can be attached to users, groups and roles (identity_policies.h). As in AWS, it has up to
// five versions, of which the default one is in force. Each function is a handler in the table of
// operations.h, which has authorized the request and put the policy in `call.subject`.
#pragma once

#include "iam/call.h"

namespace hamster::iam {

Outcome<> create_policy(Call& call);
Outcome<> list_policies(Call& call);
Outcome<> create_policy_version(Call& call);
Outcome<> get_policy_version(Call& call);
Outcome<> list_policy_versions(Call& call);
Outcome<> set_default_policy_version(Call& call);
Outcome<> delete_policy_version(Call& call);
Outcome<> list_entities_for_policy(Call& call);

}  // namespace hamster::iam
