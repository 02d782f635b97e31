// The S3 handler of CreateBucket (PUT /bucket), which creates a bucket for the caller. One metadata
// command creates the bucket together with its first settings (tags, ownership, ACL), so it never
// exists without them.
#pragma once

#include <string>
#include <string_view>

#include "s3/front/context.h"

namespace hamster::s3::ops {

inline constexpr std::size_t kMaxCreateBucketBodyBytes = 64ULL << 10;
inline constexpr std::string_view kClassicRegion = "us-east-1";

runtime::Task<S3Result<Reply>> create_bucket(Context* context, const VerifiedRequest* request,
                                             RequestBody* body);

// Returns the command that a CreateBucket by root without any options would commit. Pure.
Result<proto::Command> plan_bucket_of_root(const meta::View& view, const std::string& name,
                                           const std::string& region, const base::BucketId& id);

// Checks the LocationConstraint (empty: none) against the region. As in AWS, us-east-1 is requested
// by naming none, and every other region by its name. Pure.
S3Result<> check_location(const std::string& constraint, std::string_view region);

}  // namespace hamster::s3::ops
