// The S3 handler of GetObjectTagging (GET /bucket/key?tagging). It returns the tags of the version
// that ?versionId= names, or of the newest one.
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> get_object_tagging(Context* context, const VerifiedRequest* request,
                                                  RequestBody* body);

}  // namespace hamster::s3::ops
