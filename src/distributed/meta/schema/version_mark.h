// Computes the "mark" of an object version: a fingerprint that a client can give as the
// precondition of a DeleteObject. Unlike an ETag, it also covers the tags, the ACL and the object
// lock, which no precondition of S3 does. Pure.
#pragma once

#include <string>
#include <string_view>

#include "proto/records.pb.h"

namespace hamster::meta {

// The header of DeleteObject that carries the mark.
inline constexpr std::string_view kIfMark = "x-hamster-if-mark";

// Returns 64 hex digits that change with all that a client can set. Ids that S3 never shows go into
// the hash, so no client can use it to test guesses of tags. Apply compares it, so the algorithm
// must never change.
std::string mark_of(std::string_view bucket_id, const proto::Version& version);

}  // namespace hamster::meta
