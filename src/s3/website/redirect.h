// The redirects of a website. Only its owner can name another host: what a visitor sends stays in
// the path and the query. Pure.
#pragma once

#include <optional>
#include <string_view>

#include "proto/records.pb.h"
#include "s3/front/context.h"

namespace hamster::s3::website {

// To a URL, or to a path of this site if `target` begins with a slash.
Reply redirect_to(int status, std::string_view target);
// From `a` to `a/`.
Reply redirect_to_folder(const VerifiedRequest& request);
// By the first rule that fits. `error`: the HTTP status of the read; 0 before it.
std::optional<Reply> redirect_by_rules(const proto::Website& site, const VerifiedRequest& request,
                                       const Settings& settings, int error);

}  // namespace hamster::s3::website
