// A condition for a delete that also covers tags, ACL and lock, which no condition of S3 does.
// Pure.
#pragma once

#include <string>
#include <string_view>

#include "proto/records.pb.h"

namespace hamster::meta {

// The header of DeleteObject that has it.
inline constexpr std::string_view kIfMark = "x-hamster-if-mark";

// 64 hex digits that change with all that a client can set. Ids that S3 never shows go into it, so
// no client can test guesses of tags with it. Apply compares it: it must stay as it is.
std::string mark_of(std::string_view bucket_id, const proto::Version& version);

}  // namespace hamster::meta
