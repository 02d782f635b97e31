// Decides whether a bucket policy is public in the sense of S3. GetBucketPolicyStatus reports this,
// and Block Public Access depends on it. No I/O. The definition is that of AWS:
// https://docs.aws.amazon.com/AmazonS3/latest/userguide/access-control-block-public-access.html#access-control-block-public-access-policy-status
#pragma once

#include "access/policy.h"

namespace hamster::access {

// Whether the policy allows anything to callers other than fixed principals, addresses, accounts
// and the like. Deny statements are ignored.
bool is_public(const Policy& policy);

}  // namespace hamster::access
