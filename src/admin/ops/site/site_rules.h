// Says why a site cannot do what it is asked, and what to do instead. Errors are kConflict. Pure.
#pragma once

#include "base/ids.h"
#include "base/result.h"
#include "proto/transfer.pb.h"
#include "transfer/site/token.h"

namespace hamster::admin {

// For an operation that the present role does not allow.
std::unexpected<Error> refuse_in_role(const proto::Site& site);
// Whether the cluster `self` may become the second site by this token.
Result<void> judge_site_token(const proto::Site& site, const base::ClusterId& self,
                              const transfer::SiteToken& token, bool is_forced);

}  // namespace hamster::admin
