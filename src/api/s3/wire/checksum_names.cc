#include "s3/wire/checksum_names.h"

#include <array>

#include "base/ascii_case.h"
#include "base/assert.h"
#include "meta/schema/composite.h"
#include "s3/front/request.h"

namespace hamster::s3 {

namespace {

struct ChecksumRow {
    ChecksumAlgorithm algorithm;
    std::string_view name;
    std::string_view element;
    std::string_view header;
};
constexpr std::array kChecksumRows = {
    ChecksumRow{proto::CHECKSUM_CRC32, "CRC32", "ChecksumCRC32", "x-amz-checksum-crc32"},
    ChecksumRow{proto::CHECKSUM_CRC32C, "CRC32C", "ChecksumCRC32C", "x-amz-checksum-crc32c"},
    ChecksumRow{proto::CHECKSUM_CRC64NVME, "CRC64NVME", "ChecksumCRC64NVME",
                "x-amz-checksum-crc64nvme"},
    ChecksumRow{proto::CHECKSUM_SHA1, "SHA1", "ChecksumSHA1", "x-amz-checksum-sha1"},
    ChecksumRow{proto::CHECKSUM_SHA256, "SHA256", "ChecksumSHA256", "x-amz-checksum-sha256"},
    ChecksumRow{proto::CHECKSUM_SHA512, "SHA512", "ChecksumSHA512", "x-amz-checksum-sha512"},
    ChecksumRow{proto::CHECKSUM_MD5, "MD5", "ChecksumMD5", "x-amz-checksum-md5"},
    ChecksumRow{proto::CHECKSUM_XXHASH64, "XXHASH64", "ChecksumXXHASH64",
                "x-amz-checksum-xxhash64"},
    ChecksumRow{proto::CHECKSUM_XXHASH3, "XXHASH3", "ChecksumXXHASH3", "x-amz-checksum-xxhash3"},
    ChecksumRow{proto::CHECKSUM_XXHASH128, "XXHASH128", "ChecksumXXHASH128",
                "x-amz-checksum-xxhash128"},
};
constexpr ChecksumRow kNone{proto::CHECKSUM_NONE, "", "", ""};

const ChecksumRow& row(ChecksumAlgorithm algorithm) {
    for (const ChecksumRow& r : kChecksumRows) {
        if (r.algorithm == algorithm) return r;
    }
    return kNone;
}

}  // namespace

std::string_view algorithm_name(ChecksumAlgorithm algorithm) { return row(algorithm).name; }
std::string_view checksum_element(ChecksumAlgorithm algorithm) { return row(algorithm).element; }
std::string_view checksum_header(ChecksumAlgorithm algorithm) { return row(algorithm).header; }

std::optional<ChecksumAlgorithm> parse_algorithm(std::string_view name) {
    for (const ChecksumRow& r : kChecksumRows) {
        if (base::lower_case(r.name) == base::lower_case(name)) return r.algorithm;
    }
    return std::nullopt;
}

crypto::DigestKind digest_kind(ChecksumAlgorithm algorithm) {
    const auto kind = meta::digest_kind(algorithm);
    HAMSTER_ASSERT(kind.has_value(), static_cast<int>(algorithm));
    return *kind;
}

std::size_t checksum_bytes(ChecksumAlgorithm algorithm) {
    return crypto::digest_size(digest_kind(algorithm));
}

}  // namespace hamster::s3
