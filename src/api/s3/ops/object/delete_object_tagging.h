// The S3 handler of DeleteObjectTagging (DELETE /bucket/key?tagging). It removes all tags of the
// version that ?versionId= names, or of the newest one, by replacing them with an empty set
// (put_object_tagging.h).
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> delete_object_tagging(Context* context,
                                                     const VerifiedRequest* request,
                                                     RequestBody* body);

}  // namespace hamster::s3::ops
