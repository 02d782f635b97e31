// The checksums that clients may add to an object (x-amz-checksum-*): parses the algorithm, type
// and value that a request gives, and writes them into replies. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "proto/records.pb.h"
#include "s3/front/request.h"
#include "s3/wire/checksum_names.h"
#include "s3/wire/error.h"
#include "s3/wire/reply.h"
#include "s3/wire/xml.h"

namespace hamster::s3::ops {

using proto::ChecksumType;

// What S3 computes when the client announces nothing.
inline constexpr ChecksumAlgorithm kDefaultChecksum = proto::CHECKSUM_CRC64NVME;

std::string_view type_name(ChecksumType type);  // "FULL_OBJECT"
std::optional<ChecksumType> parse_type(std::string_view name);

// Returns the checksum in base64. "-N" follows if it is COMPOSITE, where N is `parts`. Pass 0 for a
// part's own checksum, which has no suffix.
std::string checksum_text(const proto::Checksum& checksum, std::size_t parts);
// Decodes strict base64 of the right length; a "-N" suffix is accepted. Fails with InvalidRequest.
S3Result<std::string> parse_checksum_value(ChecksumAlgorithm algorithm, std::string_view text);

// Adds x-amz-checksum-<algorithm> and x-amz-checksum-type, unless the algorithm is NONE.
void add_checksum_headers(Reply& reply, const proto::Checksum& checksum, std::size_t parts);
// Writes an element such as <ChecksumCRC32>, unless the algorithm is NONE.
void add_checksum_element(XmlWriter& xml, const proto::Checksum& checksum, std::size_t parts);

// x-amz-checksum-algorithm and x-amz-checksum-type of CreateMultipartUpload (and the algorithm of
// CopyObject).
struct UploadChecksum {
    ChecksumAlgorithm algorithm = kDefaultChecksum;
    ChecksumType type = proto::CHECKSUM_TYPE_FULL_OBJECT;
};
// Parses those headers. The default is CRC64NVME with FULL_OBJECT; for other algorithms the default
// type is COMPOSITE. Fails with InvalidRequest for a full-object SHA, a composite CRC64NVME, or a
// type without an algorithm.
S3Result<UploadChecksum> upload_checksum(const RequestHead& head);
// Whether listings show the upload's checksums. They omit a default checksum that the client did
// not request.
bool names_checksum(const proto::Upload& upload);
// Parses only x-amz-checksum-algorithm. Returns NONE if it is absent.
S3Result<ChecksumAlgorithm> requested_algorithm(const RequestHead& head);
// Whether the request has x-amz-checksum-mode: ENABLED.
bool wants_checksums(const RequestHead& head);

}  // namespace hamster::s3::ops
