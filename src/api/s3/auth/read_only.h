// The part of the authorizer that rejects changes at a read-only site, such as the replica (second
// site) of another cluster. It applies to root too, and runs before a body is stored. The
// metadata's state machine checks again when it applies the command (meta/transfer/site_guard.h).
#pragma once

#include "meta/view/view.h"
#include "s3/auth/authz_request.h"
#include "s3/wire/error.h"

namespace hamster::s3 {

// Fails with kSiteReadOnly if the operation would change something that is read-only at this site.
// Reads no metadata for an operation that changes nothing.
S3Result<> check_writable(const meta::View& view, const Identity& who,
                          const AuthzRequest& question);

}  // namespace hamster::s3
