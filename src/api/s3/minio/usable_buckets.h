// MinIO's rule for ListBuckets: a user who may not list all buckets sees those that its policies
// let it use. Hamster applies it to users with the tag kListingTag, which `mc admin user add` sets.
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

// Returns the names of those buckets. An empty set means that the usual rules decide; so it is if
// the store has more than `most` buckets.
S3Result<std::set<std::string>> usable_buckets(Context* context, const meta::View& view,
                                               const VerifiedRequest& request, std::uint32_t most);

}  // namespace hamster::s3
