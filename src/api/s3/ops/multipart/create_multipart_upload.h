// The S3 handler of CreateMultipartUpload (POST /bucket/key?uploads), which begins an upload and
// returns its id. Its headers set the metadata, ACL, locks and encryption of the object; later
// requests cannot change them.
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> create_multipart_upload(Context* context,
                                                       const VerifiedRequest* request,
                                                       RequestBody* body);

}  // namespace hamster::s3::ops
