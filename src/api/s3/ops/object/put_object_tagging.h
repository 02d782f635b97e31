// The S3 handler of PutObjectTagging (PUT /bucket/key?tagging). It replaces all tags of the version
// that ?versionId= names, or of the newest one.
#pragma once

#include "s3/front/context.h"
#include "s3/ops/tags.h"

namespace hamster::s3::ops {

inline constexpr std::size_t kMaxTaggingBodyBytes = 64ULL << 10;  // 10 tags, escaped

runtime::Task<S3Result<Reply>> put_object_tagging(Context* context, const VerifiedRequest* request,
                                                  RequestBody* body);

// Authorizes the request, commits `tags` (none: removes all) for its object, and responds with
// `status`.
runtime::Task<S3Result<Reply>> replace_tags(Context* context, const VerifiedRequest* request,
                                            Tags tags, int status);

}  // namespace hamster::s3::ops
