// GetObject (GET /bucket/key): streams an object, or one range or part of it.
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> get_object(Context* context, const VerifiedRequest* request,
                                          RequestBody* body);

}  // namespace hamster::s3::ops
