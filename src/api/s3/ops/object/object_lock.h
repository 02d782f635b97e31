// The S3 handlers of GET and PUT /bucket/key?retention and ?legal-hold: the Object Lock state of
// one version. The bucket must have Object Lock enabled. Whether a lock may be changed is finally
// decided when the metadata's state machine applies the committed command.
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> get_object_retention(Context* context,
                                                    const VerifiedRequest* request,
                                                    RequestBody* body);
runtime::Task<S3Result<Reply>> put_object_retention(Context* context,
                                                    const VerifiedRequest* request,
                                                    RequestBody* body);
runtime::Task<S3Result<Reply>> get_object_legal_hold(Context* context,
                                                     const VerifiedRequest* request,
                                                     RequestBody* body);
runtime::Task<S3Result<Reply>> put_object_legal_hold(Context* context,
                                                     const VerifiedRequest* request,
                                                     RequestBody* body);

}  // namespace hamster::s3::ops
