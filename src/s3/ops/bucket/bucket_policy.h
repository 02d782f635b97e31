// GET, PUT and DELETE /bucket?policy, and GET /bucket?policyStatus, which says whether the policy
// is public. A policy is checked before it is stored.
#pragma once

#include <string_view>

#include "meta/view/view.h"
#include "s3/auth/policy_cache.h"
#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> get_bucket_policy(Context* context, const VerifiedRequest* request,
                                                 RequestBody* body);
runtime::Task<S3Result<Reply>> put_bucket_policy(Context* context, const VerifiedRequest* request,
                                                 RequestBody* body);
runtime::Task<S3Result<Reply>> delete_bucket_policy(Context* context,
                                                    const VerifiedRequest* request,
                                                    RequestBody* body);
runtime::Task<S3Result<Reply>> get_bucket_policy_status(Context* context,
                                                        const VerifiedRequest* request,
                                                        RequestBody* body);

// MalformedPolicy with the line: no policy of this bucket, or one that names users who are not
// there.
S3Result<access::Policy> check_bucket_policy(const meta::View& view, std::string_view document,
                                             std::string_view bucket);

}  // namespace hamster::s3::ops
