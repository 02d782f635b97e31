// The S3 handlers of GET and PUT /bucket?versioning: whether the bucket keeps old versions. Once
// enabled, versioning can be suspended, but not removed. MFA Delete is not supported.
#pragma once

#include <string_view>

#include "proto/records.pb.h"
#include "s3/front/context.h"

namespace hamster::s3::ops {

runtime::Task<S3Result<Reply>> get_bucket_versioning(Context* context,
                                                     const VerifiedRequest* request,
                                                     RequestBody* body);
runtime::Task<S3Result<Reply>> put_bucket_versioning(Context* context,
                                                     const VerifiedRequest* request,
                                                     RequestBody* body);

// Parses <VersioningConfiguration>. Pure.
S3Result<proto::Versioning> parse_versioning(std::string_view xml);

}  // namespace hamster::s3::ops
