// Conditional requests (If-Match and the like). The conditions of reads and of copy sources are
// evaluated here, by RFC 9110 section 13.2.2 as AWS applies it. The condition of a write is decided
// atomically, when the metadata's state machine applies its committed command; it is also checked
// here first, to avoid reading a body in vain. The functions do no I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "proto/commands.pb.h"
#include "s3/front/request.h"
#include "s3/wire/error.h"

namespace hamster::s3::ops {

// Views into the request's headers.
struct ReadConditions {
    std::optional<std::string_view> if_match;
    std::optional<std::string_view> if_none_match;
    std::optional<std::uint64_t> if_modified_since_ms;
    std::optional<std::uint64_t> if_unmodified_since_ms;
};
// These parse If-* and x-amz-copy-source-if-*. An If-Modified-Since date in the future is ignored
// (RFC 7232 section 3.3, and AWS).
ReadConditions read_conditions(const RequestHead& head, std::uint64_t now_ms);
ReadConditions copy_source_conditions(const RequestHead& head, std::uint64_t now_ms);

enum class Verdict : std::uint8_t {
    kProceed,
    kNotModified,       // If-None-Match or If-Modified-Since
    kMatchFailed,       // If-Match
    kUnmodifiedFailed,  // If-Unmodified-Since
};
// Evaluates the conditions for an object. `etag` has no quotes. HTTP dates have whole seconds, so
// `modified_ms` is rounded down to those.
Verdict judge(const ReadConditions& conditions, std::string_view etag, std::uint64_t modified_ms);

// True when a (list of) entity tag(s) names `etag`; "*" names all. A weak tag matches only when
// `weak` comparison is allowed.
bool etag_matches(std::string_view header, std::string_view etag, bool weak);
// One entity tag without its quotes.
std::string_view unquoted(std::string_view etag);
// Adds the quotes, for a header.
std::string quoted_etag(std::string_view etag);
// Returns the ETag to put into a command's precondition, without quotes. An overlong one is
// truncated: it matches nothing either way, and the command stays short.
std::string wanted_etag(std::string_view etag);

// Parses If-Match and If-None-Match of PutObject, CopyObject and CompleteMultipartUpload. Fails
// with NotImplemented for what S3 does not offer there (If-None-Match other than *, dates).
S3Result<proto::Precondition> write_precondition(const RequestHead& head);
// Parses If-Match, x-amz-if-match-last-modified-time and x-amz-if-match-size of DeleteObject.
S3Result<proto::Precondition> delete_precondition(const RequestHead& head);
// Fails as the state machine would for a write over `newest` (null: no version).
S3Result<> check_write_precondition(const proto::Precondition& precondition,
                                    const proto::Version* newest);

// Returns a PreconditionFailed error that names the condition, such as "If-Match".
S3Error precondition_failed(std::string_view condition);

}  // namespace hamster::s3::ops
