#include "meta/counts/census_rows.h"

#include <array>

#include "base/encoding.h"
#include "shards/record.h"

namespace hamster::meta {

namespace {

constexpr char kCensusRowVersion = 1;
constexpr std::uint64_t kKindHasHolder = 1;
constexpr std::uint64_t kKindIsEncrypted = 2;
constexpr std::uint64_t kKindIsCompressed = 4;
constexpr std::size_t kHolderBytes = 16;

}  // namespace

std::string census_row(std::uint16_t partition) {
    std::string row(kCensusRows);
    base::put_be16(row, partition);
    return row;
}

std::string encode_counts(const std::vector<BlobCount>& counts) {
    std::string row(1, kCensusRowVersion);
    for (const BlobCount& count : counts) {
        const BlobKind& kind = count.kind;
        const std::uint64_t flags = (kind.holder ? kKindHasHolder : 0) |
                                    (kind.is_encrypted ? kKindIsEncrypted : 0) |
                                    (kind.is_compressed ? kKindIsCompressed : 0);
        const std::array<std::uint64_t, 9> numbers{
            flags,           kind.k,      kind.m,      kind.missing,
            kind.size_class, count.blobs, count.bytes, count.stored_bytes,
            count.hashes};
        for (const std::uint64_t number : numbers) shards::put_varint(row, number);
        if (kind.holder) row += kind.holder->view();
    }
    return row;
}

std::optional<std::vector<BlobCount>> decode_counts(std::string_view row) {
    if (!row.starts_with(kCensusRowVersion)) return std::nullopt;
    row.remove_prefix(1);
    std::vector<BlobCount> counts;
    while (!row.empty()) {
        std::array<std::uint64_t, 9> numbers{};
        for (std::uint64_t& number : numbers) {
            if (!shards::get_varint(row, number)) return std::nullopt;
        }
        const auto [flags, k, m, missing, size_class, blobs, bytes, stored_bytes, hashes] = numbers;
        if (k > UINT32_MAX || m > UINT32_MAX || size_class >= kSizeClasses.size())
            return std::nullopt;
        BlobKind kind{.k = static_cast<std::uint32_t>(k),
                      .m = static_cast<std::uint32_t>(m),
                      .missing = missing,
                      .size_class = static_cast<std::uint8_t>(size_class),
                      .is_encrypted = (flags & kKindIsEncrypted) != 0,
                      .is_compressed = (flags & kKindIsCompressed) != 0};
        if ((flags & kKindHasHolder) != 0) {
            kind.holder = base::NodeId::from_bytes(row.substr(0, kHolderBytes));
            if (!kind.holder) return std::nullopt;
            row.remove_prefix(kHolderBytes);
        }
        add_count({kind, blobs, bytes, stored_bytes, hashes}, &counts);
    }
    return counts;
}

}  // namespace hamster::meta
