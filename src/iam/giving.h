// Nobody gives an admin action that they lack. iam::change() asks here about every planned change
// of users, keys, groups, roles, policies and providers, so no operation can forget it. What a
// change may give is estimated from above, what its caller has from below (docs/adr/0038). Pure
// over a view. It may read all users and roles: not for a loop, unless the command is a session.
#pragma once

#include "iam/fault.h"
#include "meta/view/view.h"
#include "proto/commands.pb.h"
#include "s3/front/request.h"

namespace hamster::iam {

// Whether it is one of root's own key pairs. Null stands for the control socket.
inline bool is_root_or_socket(const s3::Identity* by) {
    return by == nullptr || (by->rights == nullptr && by->is_root());
}

// Without a condition. One of them leads to the secret of the cluster, and so to everything.
bool has_all_admin_actions(const s3::Identity* by);

// For what leads to all secrets for good, as a join token does. AccessDenied if the key of `by` has
// a limit or an end. It reads only the rows of `by`.
Outcome<> check_has_no_limits(const meta::View& view, const s3::Identity* by);

// AccessDenied, naming an action that `by` lacks; or because its key has a limit or an end, and so
// gives nothing but keys like itself (docs/adr/0107). ServiceUnavailable for everybody, if the
// command names a built-in policy that some node does not know yet.
Outcome<> check_giving(const meta::View& view, const s3::Identity* by,
                       const proto::Command& command);

}  // namespace hamster::iam
