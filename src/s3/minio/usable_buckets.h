// In MinIO, who may not list all buckets sees those that its policies let it use. So it is here for
// users with the tag that `mc admin user add` gives.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "meta/view/view.h"
#include "s3/front/context.h"
#include "s3/front/request.h"

namespace hamster::s3 {

inline constexpr std::string_view kListingTag = "lists-buckets";
inline constexpr std::string_view kListsUsable = "usable";

// Their names. Empty: the usual rules decide, also if the store has more than `most` buckets.
S3Result<std::set<std::string>> usable_buckets(Context* context, const meta::View& view,
                                               const VerifiedRequest& request, std::uint32_t most);

}  // namespace hamster::s3
