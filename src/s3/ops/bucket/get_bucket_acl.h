// GET /bucket?acl: the default list.
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> get_bucket_acl(Context* context, const VerifiedRequest* request,
                                              RequestBody* body);

}  // namespace hamster::s3::ops
