// Checks a browser's POST upload against its POST policy, a signed list of conditions ("Creating a
// POST policy" of the S3 API reference). A form that breaks a condition is rejected. The
// authenticator verifies the policy's signature first. The size of the file is not known yet, so
// its limits are returned, to be enforced while the body is read. No I/O.
#pragma once

#include <cstdint>
#include <string_view>

#include "s3/wire/error.h"
#include "s3/wire/form_fields.h"

namespace hamster::s3 {

struct PolicyLimits {
    std::uint64_t min_bytes = 0;
    std::uint64_t max_bytes = UINT64_MAX;
    std::uint64_t expires_ms = 0;
};

// Checks the expiry of `policy` (base64, as in the form), each of its conditions, and that each
// field is covered by a condition (policy, signature, access key, file and x-ignore-* excepted).
// `bucket` is the one that the request addresses. Fails with InvalidPolicyDocument or AccessDenied.
S3Result<PolicyLimits> check_policy(std::string_view policy, const FormFields& fields,
                                    std::string_view bucket, std::uint64_t now_ms);

}  // namespace hamster::s3
