// Turns the Range header of a read, or x-amz-copy-source-range of a part copy, into a byte range of
// an object of known size. Range is treated as AWS does: only a single byte range counts, and a
// malformed header is ignored. The functions do no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "objects/service.h"
#include "s3/wire/error.h"

namespace hamster::s3::ops {

struct RangePlan {
    bool partial = false;  // 206 with Content-Range
    objects::ByteRange range;
};

// An absent or malformed header, or one with several ranges, gives the whole body. Fails with
// InvalidRange (416, with Content-Range: bytes */size) if the range has no byte of the body.
S3Result<RangePlan> plan_range(std::optional<std::string_view> header, std::uint64_t size);

// Returns the value of Content-Range: "bytes first-last/size".
std::string content_range(const objects::ByteRange& range, std::uint64_t size);

// Parses x-amz-copy-source-range: bytes=first-last, both within the source. Without the header,
// returns the whole source.
S3Result<objects::ByteRange> plan_copy_range(std::optional<std::string_view> header,
                                             std::uint64_t size);

}  // namespace hamster::s3::ops
