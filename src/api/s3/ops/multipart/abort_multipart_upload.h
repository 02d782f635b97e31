// The S3 handler of AbortMultipartUpload (DELETE /bucket/key?uploadId), which removes an unfinished
// upload and its parts. A repeated request succeeds too.
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> abort_multipart_upload(Context* context,
                                                      const VerifiedRequest* request,
                                                      RequestBody* body);

}  // namespace hamster::s3::ops
