// The S3 handlers of GET, PUT and DELETE /bucket?publicAccessBlock: the Block Public Access
// settings, which say whether policies and ACLs may make a bucket public. By default, a new bucket
// blocks all public access.
#pragma once

#include <string_view>

#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> get_public_access_block(Context* context,
                                                       const VerifiedRequest* request,
                                                       RequestBody* body);
runtime::Task<S3Result<Reply>> put_public_access_block(Context* context,
                                                       const VerifiedRequest* request,
                                                       RequestBody* body);
runtime::Task<S3Result<Reply>> delete_public_access_block(Context* context,
                                                          const VerifiedRequest* request,
                                                          RequestBody* body);

// Parses <PublicAccessBlockConfiguration>. A setting that it omits is false. Pure.
S3Result<proto::PublicAccess> parse_public_access(std::string_view body);

}  // namespace hamster::s3::ops
