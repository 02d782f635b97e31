// The S3 handler of GetBucketLocation (GET /bucket?location). It returns the region of the server,
// not the one in which the bucket was created, because clients sign their requests for the result.
// As in AWS, it is empty for us-east-1.
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> get_bucket_location(Context* context, const VerifiedRequest* request,
                                                   RequestBody* body);

}  // namespace hamster::s3::ops
