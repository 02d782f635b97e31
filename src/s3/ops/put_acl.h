// PUT /bucket?acl and /bucket/key?acl. Where the bucket enforces that objects are its owner's, the
// list is always the same: one that says just that is taken, since clients write back what they
// have read.
#pragma once

#include <cstddef>

#include "s3/front/context.h"

namespace hamster::s3::ops {

inline constexpr std::size_t kMaxAclBytes = 64ULL << 10;

runtime::Task<S3Result<Reply>> put_acl(Context* context, const VerifiedRequest* request,
                                       RequestBody* body);

}  // namespace hamster::s3::ops
