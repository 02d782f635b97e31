// Get-, Put- and DeleteBucketReplication (/bucket?replication): which versions are copied to which
// remote.
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> get_bucket_replication(Context* context,
                                                      const VerifiedRequest* request,
                                                      RequestBody* body);
runtime::Task<S3Result<Reply>> put_bucket_replication(Context* context,
                                                      const VerifiedRequest* request,
                                                      RequestBody* body);
runtime::Task<S3Result<Reply>> delete_bucket_replication(Context* context,
                                                         const VerifiedRequest* request,
                                                         RequestBody* body);

}  // namespace hamster::s3::ops
