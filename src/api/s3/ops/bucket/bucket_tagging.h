// The S3 handlers of GET, PUT and DELETE /bucket?tagging: the tags of a bucket. PUT replaces all of
// them. GET fails with NoSuchTagSet if there are none.
#pragma once

#include <cstddef>

#include "s3/front/context.h"

namespace hamster::s3::ops {

inline constexpr std::size_t kMaxBucketTags = 50;  // S3

runtime::Task<S3Result<Reply>> get_bucket_tagging(Context* context, const VerifiedRequest* request,
                                                  RequestBody* body);
// An empty tag set has the same effect as DELETE.
runtime::Task<S3Result<Reply>> put_bucket_tagging(Context* context, const VerifiedRequest* request,
                                                  RequestBody* body);
runtime::Task<S3Result<Reply>> delete_bucket_tagging(Context* context,
                                                     const VerifiedRequest* request,
                                                     RequestBody* body);

}  // namespace hamster::s3::ops
