// DeleteBucket (DELETE /bucket). Only an empty bucket is deleted.
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> delete_bucket(Context* context, const VerifiedRequest* request,
                                             RequestBody* body);

}  // namespace hamster::s3::ops
