// The operations under ?replica, by which another Hamster sends its versions. They serve only the
// user from whom the bucket takes replicas. Format: docs/formats/replicas.md.
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> get_replica_greeting(Context* context,
                                                    const VerifiedRequest* request,
                                                    RequestBody* body);
runtime::Task<S3Result<Reply>> put_replica(Context* context, const VerifiedRequest* request,
                                           RequestBody* body);
// It leaves out the keys that the caller may not replicate.
runtime::Task<S3Result<Reply>> list_replicas(Context* context, const VerifiedRequest* request,
                                             RequestBody* body);

}  // namespace hamster::s3::ops
