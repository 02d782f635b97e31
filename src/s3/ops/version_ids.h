// Version ids in requests and replies. The zero id is written "null", and any other as 32 hex
// digits.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/ids.h"
#include "proto/records.pb.h"
#include "s3/front/request.h"
#include "s3/wire/error.h"
#include "s3/wire/reply.h"

namespace hamster::s3::ops {

// `id` are the 16 bytes of a record; empty counts as zero.
std::string version_text(std::string_view id);
std::optional<base::VersionId> parse_version_text(std::string_view text);

// ?versionId=; nullopt when absent, InvalidArgument when it is no version id.
S3Result<std::optional<base::VersionId>> requested_version(const RequestHead& head);

// x-amz-version-id of what was written, unless it is the null version.
void add_version_header(Reply& reply, std::string_view id);
// The same of what was read: where versions are kept, or were, the null version is shown as well.
void add_version_header(Reply& reply, std::string_view id, const proto::Bucket& bucket);

}  // namespace hamster::s3::ops
