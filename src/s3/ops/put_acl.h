// PutBucketAcl and PutObjectAcl (PUT ?acl). In a bucket with ACLs disabled, only the owner's full
// control is accepted, and nothing changes. Clients send that ACL when they write back what they
// read.
#pragma once

#include <cstddef>

#include "s3/front/context.h"

namespace hamster::s3::ops {

inline constexpr std::size_t kMaxAclBytes = 64ULL << 10;

runtime::Task<S3Result<Reply>> put_acl(Context* context, const VerifiedRequest* request,
                                       RequestBody* body);

}  // namespace hamster::s3::ops
