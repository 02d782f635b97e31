// Converts between S3's checksum algorithms (CRC32, SHA256 and so on) and their names in headers
// and in XML, and gives the digest and its size for each. The names come from one table. No I/O.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "crypto/digest.h"
#include "proto/records.pb.h"

namespace hamster::s3 {

using proto::ChecksumAlgorithm;

// All but NONE, in the order of the API reference.
inline constexpr ChecksumAlgorithm kChecksumAlgorithms[] = {
    proto::CHECKSUM_CRC32,    proto::CHECKSUM_CRC32C,   proto::CHECKSUM_CRC64NVME,
    proto::CHECKSUM_SHA1,     proto::CHECKSUM_SHA256,   proto::CHECKSUM_SHA512,
    proto::CHECKSUM_MD5,      proto::CHECKSUM_XXHASH64, proto::CHECKSUM_XXHASH3,
    proto::CHECKSUM_XXHASH128};

std::string_view algorithm_name(ChecksumAlgorithm algorithm);             // "CRC32"; "" for NONE
std::string_view checksum_element(ChecksumAlgorithm algorithm);           // "ChecksumCRC32"
std::string_view checksum_header(ChecksumAlgorithm algorithm);            // "x-amz-checksum-crc32"
std::optional<ChecksumAlgorithm> parse_algorithm(std::string_view name);  // any case
// For these two, `algorithm` must not be NONE.
crypto::DigestKind digest_kind(ChecksumAlgorithm algorithm);
std::size_t checksum_bytes(ChecksumAlgorithm algorithm);  // of the raw value

}  // namespace hamster::s3
