// The IAM operations on a user's long-term access keys, from CreateAccessKey to DeleteAccessKey. As
// in AWS, this API gives a user at most two keys. A key that users create for themselves inherits
// the policy and the expiry of the key that signed the request. Each function is a handler in the
// table of operations.h, which has authorized the request and put the user in `call.subject`.
#pragma once

#include "iam/call.h"

namespace hamster::iam {

Outcome<> create_access_key(Call& call);
Outcome<> list_access_keys(Call& call);
Outcome<> get_access_key_last_used(Call& call);
Outcome<> update_access_key(Call& call);
Outcome<> delete_access_key(Call& call);

}  // namespace hamster::iam
