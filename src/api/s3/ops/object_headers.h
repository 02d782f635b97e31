// The headers that are stored with an object: system headers such as Content-Type, user metadata,
// tags and storage class. Parses them from a write, and adds them to the reply to a read. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "proto/records.pb.h"
#include "s3/front/request.h"
#include "s3/wire/error.h"
#include "s3/wire/reply.h"

namespace hamster::s3::ops {

// Parses the headers of PutObject, CreateMultipartUpload, PostObject or a REPLACE copy. Rejects
// metadata beyond 2 KiB, bad tags, an unknown storage class, and control characters (form fields
// may hold line breaks; a stored one would split a later response).
S3Result<proto::ObjectHeaders> parse_object_headers(const RequestHead& head);
// Returns the storage class. It is only a name: all classes are stored alike.
std::string_view storage_class_of(const proto::ObjectHeaders& headers);

// The response-* parameters of GET and HEAD, which override stored headers. They point into the
// query.
struct ResponseOverrides {
    std::optional<std::string_view> content_type;
    std::optional<std::string_view> content_language;
    std::optional<std::string_view> expires;
    std::optional<std::string_view> cache_control;
    std::optional<std::string_view> content_disposition;
    std::optional<std::string_view> content_encoding;
};
// Fails with InvalidArgument if a value holds control characters.
S3Result<ResponseOverrides> response_overrides(const RequestHead& head);

// Adds the stored headers to the response.
void add_object_headers(Reply& reply, const proto::ObjectHeaders& headers,
                        const ResponseOverrides& overrides);

// Returns a header's name as Go's HTTP library, and so MinIO, writes it: X-Amz-Meta-Color.
std::string capitalized(std::string name);

// Removes the token aws-chunked, which belongs to the transfer and not to the object.
std::string without_aws_chunked(std::string_view content_encoding);

}  // namespace hamster::s3::ops
