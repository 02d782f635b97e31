// The S3 handler of DeleteBucket (DELETE /bucket). It fails with BucketNotEmpty while the bucket
// has any versions, even with MinIO's x-minio-force-delete. That is decided when the metadata's
// state machine applies the committed command.
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> delete_bucket(Context* context, const VerifiedRequest* request,
                                             RequestBody* body);

}  // namespace hamster::s3::ops
