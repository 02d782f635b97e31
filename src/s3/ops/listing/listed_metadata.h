// MinIO's `metadata=true`: a listing that has the stored headers and the tags of each object.
//
// Clients take what is absent for what the object lacks, and delete by that. So tags or metadata
// that the caller may not read refuse the whole page, if it may delete the object (docs/adr/0071).
#pragma once

#include <string>
#include <string_view>

#include "s3/ops/access.h"

namespace hamster::s3::ops {

// Pure.
S3Result<bool> wants_metadata(const RequestHead& head);

// <UserMetadata> and <UserTags> of a version that is no delete marker. AccessDenied.
S3Result<std::string> listed_metadata(const BucketAccess& access, std::string_view key,
                                      const proto::Version& version, bool is_latest);

}  // namespace hamster::s3::ops
