// The IAM operations on group membership: GetGroup, AddUserToGroup, RemoveUserFromGroup and
// ListGroupsForUser. Membership is stored with the user, as a list of group ids. Each function is a
// handler in the table of operations.h, which has authorized the request and put the group or the
// user in `call.subject`.
#pragma once

#include "iam/call.h"

namespace hamster::iam {

Outcome<> get_group(Call& call);
Outcome<> add_user_to_group(Call& call);
Outcome<> remove_user_from_group(Call& call);
Outcome<> list_groups_for_user(Call& call);

}  // namespace hamster::iam
