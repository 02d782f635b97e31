// The handler of PutBucketAcl and PutObjectAcl (PUT ?acl). In a bucket with ACLs disabled, it
// accepts only an ACL that gives the owner full control, and changes nothing. Clients send that ACL
// when they write back what they have read.
#pragma once

#include <cstddef>

#include "s3/front/context.h"

namespace hamster::s3::ops {

inline constexpr std::size_t kMaxAclBytes = 64ULL << 10;

runtime::Task<S3Result<Reply>> put_acl(Context* context, const VerifiedRequest* request,
                                       RequestBody* body);

}  // namespace hamster::s3::ops
