// Strict parser for the head of an HTTP/1.x request. It refuses all that two parsers could read
// differently: a bare LF, folded lines, a space before a colon, NUL, repeated or malformed lengths,
// and Content-Length together with Transfer-Encoding. Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "s3/front/request.h"
#include "s3/wire/error.h"

namespace hamster::s3 {

inline constexpr std::size_t kMaxHeadBytes = 32 * 1024;  // S3 itself: 8 KiB of headers
inline constexpr std::size_t kMaxHeaders = 200;          // lines

struct ParsedHead {
    RequestHead head;
    std::size_t bytes = 0;  // of the buffer, the empty line included
};

// `buffered` starts with the request line. nullopt: the head is not complete yet. Errors are final:
// the connection cannot be used further.
// Repeated headers are joined with "," where HTTP allows a list; a repeated single-valued one
// (host, authorization, content-*, x-amz-* but not x-amz-meta-*) is refused, so every name occurs
// once in the result. Without `reads_query` the head has no parameters, whatever `raw_query` holds.
S3Result<std::optional<ParsedHead>> parse_head(std::string_view buffered, bool reads_query = true);

// Parses a=b&c=d, as in a query or a form, and appends to `out`. Fails with InvalidURI.
S3Result<> parse_params(std::string_view rest, std::vector<QueryParam>* out);

}  // namespace hamster::s3
