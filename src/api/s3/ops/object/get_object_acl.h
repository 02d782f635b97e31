// The S3 handler of GetObjectAcl (GET /bucket/key?acl). If the version has no ACL, or ACLs are
// disabled, the response shows full control for the owner.
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> get_object_acl(Context* context, const VerifiedRequest* request,
                                              RequestBody* body);

}  // namespace hamster::s3::ops
