// The S3 handlers of GET, PUT and DELETE /bucket?replication: the rules that say which versions are
// copied to which *remote*, another S3 store that an administrator has registered by name. These
// handlers only store the rules; the module `replication` does the copying.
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
