// The S3 handlers of GET and PUT /bucket?object-lock. PUT enables Object Lock for a bucket, and
// sets the default retention of new versions. Object Lock cannot be disabled again.
#pragma once

#include <string_view>

#include "proto/records.pb.h"
#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> get_bucket_object_lock(Context* context,
                                                      const VerifiedRequest* request,
                                                      RequestBody* body);
runtime::Task<S3Result<Reply>> put_bucket_object_lock(Context* context,
                                                      const VerifiedRequest* request,
                                                      RequestBody* body);

// Parses <ObjectLockConfiguration>. Pure.
S3Result<proto::ObjectLock> parse_object_lock(std::string_view xml);

}  // namespace hamster::s3::ops
