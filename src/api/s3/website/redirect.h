// Builds the HTTP redirects of a bucket that is served as a static website, from its routing rules.
// Only the bucket's configuration can name another host: what a visitor sends stays in the path and
// the query, so there is no open redirect. No I/O.
#pragma once

#include <optional>
#include <string_view>

#include "proto/records.pb.h"
#include "s3/front/context.h"

namespace hamster::s3::website {

// Redirects to a URL, or to a path of this site if `target` begins with a slash.
Reply redirect_to(int status, std::string_view target);
// Redirects from `a` to `a/`.
Reply redirect_to_folder(const VerifiedRequest& request);
// Applies the first routing rule that matches; returns nullopt if none does. `error` is the HTTP
// status of a failed read, or 0 before the read.
std::optional<Reply> redirect_by_rules(const proto::Website& site, const VerifiedRequest& request,
                                       const Settings& settings, int error);

}  // namespace hamster::s3::website
