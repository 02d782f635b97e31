// The preconditions of the operations that pair two sites and change their roles (sites.h). The
// first site takes writes, and the second is its read-only replica. Each error has the code
// `kConflict`, and a text that says why this site cannot do what was requested and what to do
// instead. No I/O.
#pragma once

#include "base/ids.h"
#include "base/result.h"
#include "proto/transfer.pb.h"
#include "sites/token.h"

namespace hamster::admin {

// Returns the error for an operation that the site's current role does not allow.
std::unexpected<Error> refuse_in_role(const proto::Site& site);
// Checks whether the cluster `self` may become the second site with this pairing token. `is_forced`
// allows it even if the other site may have older data.
Result<void> check_site_token(const proto::Site& site, const base::ClusterId& self,
                              const sites::SiteToken& token, bool is_forced);

}  // namespace hamster::admin
