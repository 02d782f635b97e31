// The S3 handler of HeadBucket (HEAD /bucket). It succeeds if the bucket exists and the caller may
// list it (s3:ListBucket).
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> head_bucket(Context* context, const VerifiedRequest* request,
                                           RequestBody* body);

}  // namespace hamster::s3::ops
