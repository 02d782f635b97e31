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

// Base64; "-N" follows when it is COMPOSITE of `parts` parts (0: a part's own, no suffix).
std::string checksum_text(const proto::Checksum& checksum, std::size_t parts);
// Strict base64 of the right length; a "-N" suffix is accepted. InvalidRequest otherwise.
S3Result<std::string> parse_checksum_value(ChecksumAlgorithm algorithm, std::string_view text);

// x-amz-checksum-<algorithm> and x-amz-checksum-type; nothing for NONE.
void add_checksum_headers(Reply& reply, const proto::Checksum& checksum, std::size_t parts);
// <ChecksumCRC32>; nothing for NONE.
void add_checksum_element(XmlWriter& xml, const proto::Checksum& checksum, std::size_t parts);

// x-amz-checksum-algorithm and x-amz-checksum-type of CreateMultipartUpload (and the algorithm of
// CopyObject).
struct UploadChecksum {
    ChecksumAlgorithm algorithm = kDefaultChecksum;
    ChecksumType type = proto::CHECKSUM_TYPE_FULL_OBJECT;
};
// Defaults: CRC64NVME and FULL_OBJECT when nothing is asked for; COMPOSITE for the others.
// InvalidRequest for what cannot be combined: full-object SHA, composite CRC64NVME, a type alone.
S3Result<UploadChecksum> upload_checksum(const RequestHead& head);
// Whether listings show the upload's checksums. They omit a default checksum that the client did
// not request.
bool names_checksum(const proto::Upload& upload);
// x-amz-checksum-algorithm alone; NONE when absent.
S3Result<ChecksumAlgorithm> requested_algorithm(const RequestHead& head);
// x-amz-checksum-mode: ENABLED.
bool wants_checksums(const RequestHead& head);

}  // namespace hamster::s3::ops
