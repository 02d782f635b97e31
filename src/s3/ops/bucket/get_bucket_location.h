// GetBucketLocation (GET /bucket?location): the region of the server, which clients then sign for.
// As in AWS, it is empty for us-east-1.
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> get_bucket_location(Context* context, const VerifiedRequest* request,
                                                   RequestBody* body);

}  // namespace hamster::s3::ops
