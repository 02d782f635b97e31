// The S3 handler of GetBucketAcl (GET /bucket?acl). If the bucket has no ACL, or ACLs are disabled,
// the response shows full control for the owner.
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> get_bucket_acl(Context* context, const VerifiedRequest* request,
                                              RequestBody* body);

}  // namespace hamster::s3::ops
