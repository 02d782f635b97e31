// GetBucketNotificationConfiguration and PutBucketNotificationConfiguration. A PUT replaces all
// rules, and one without rules removes them. A rule names a webhook that exists, never an address.
#pragma once

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> get_bucket_notification(Context* context,
                                                       const VerifiedRequest* request,
                                                       RequestBody* body);
runtime::Task<S3Result<Reply>> put_bucket_notification(Context* context,
                                                       const VerifiedRequest* request,
                                                       RequestBody* body);

}  // namespace hamster::s3::ops
