// DeleteObjectTagging (DELETE /bucket/key?tagging): removes all tags of one version.
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> delete_object_tagging(Context* context,
                                                     const VerifiedRequest* request,
                                                     RequestBody* body);

}  // namespace hamster::s3::ops
