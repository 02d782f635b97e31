// Reading a setting that nobody can make yet: AWS's default, or the error that says there is none.
// Provisioning tools and SDKs read them all.
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> get_unset_setting(Context* context, const VerifiedRequest* request,
                                                 RequestBody* body);

}  // namespace hamster::s3::ops
