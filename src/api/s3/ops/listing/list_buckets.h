// The S3 handler of ListBuckets (GET /), which returns the caller's own buckets. Root, and callers
// whose policies allow s3:ListAllMyBuckets, see all buckets. s3/minio/usable_buckets.h adds MinIO's
// rule for other callers.
#pragma once

#include <string>
#include <vector>

#include "s3/front/context.h"
#include "s3/ops/owner.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> list_buckets(Context* context, const VerifiedRequest* request,
                                            RequestBody* body);

inline constexpr std::uint32_t kMaxBucketsListed = 10000;

struct BucketListing {
    std::string prefix;
    std::string after;
    std::string region;  // only buckets of this one; empty: any
    std::uint32_t limit = kMaxBucketsListed;
    bool paged = false;  // any parameter was given: buckets show their region
};
S3Result<BucketListing> parse_bucket_listing(const RequestHead& head);  // pure
// `next` is the continuation token, empty on the last page. Pure.
std::string render_buckets(const BucketListing& listing, const Owner& owner,
                           const std::vector<proto::Bucket>& buckets, std::string_view region,
                           const std::string& next);

}  // namespace hamster::s3::ops
