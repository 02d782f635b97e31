// The S3 handlers of GET, PUT and DELETE /bucket?policy, and of GET /bucket?policyStatus, which
// says whether the policy is public. A policy is validated before it is stored, and a public one is
// rejected if Block Public Access forbids it. Policies are evaluated in s3/auth/authorize.h.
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

// Parses and validates a policy for `bucket`. Fails with MalformedPolicy, and the line, if it is
// not a policy for this bucket or names users that do not exist.
S3Result<access::Policy> check_bucket_policy(const meta::View& view, std::string_view document,
                                             std::string_view bucket);

}  // namespace hamster::s3::ops
