// The S3 handler of HeadObject (HEAD /bucket/key). It returns the headers that GetObject would send
// (read_object.h), from the metadata alone.
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> head_object(Context* context, const VerifiedRequest* request,
                                           RequestBody* body);

}  // namespace hamster::s3::ops
