// The S3 handlers of GetBucketNotificationConfiguration and PutBucketNotificationConfiguration: the
// rules that say which events of a bucket go to which webhook. A PUT replaces all rules, and one
// without rules removes them. A rule names a webhook that has been configured on the cluster, never
// a URL.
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
