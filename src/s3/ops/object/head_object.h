// HeadObject (HEAD /bucket/key): the headers that GetObject would send. It does not read the body.
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> head_object(Context* context, const VerifiedRequest* request,
                                           RequestBody* body);

}  // namespace hamster::s3::ops
