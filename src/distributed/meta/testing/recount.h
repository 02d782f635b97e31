// Counts all blobs from their rows, for comparison with a BlobCensus. For tests.
#pragma once

#include <map>
#include <utility>

#include "base/partitions.h"
#include "meta/counts/census_rows.h"
#include "meta/view/view.h"

namespace hamster::meta::testing {

inline Result<BlobCounts> recount(const View& view) {
    BlobCounts counts(base::partitions());
    for (std::uint16_t partition = 0; partition < base::partitions(); ++partition) {
        TRY_ASSIGN(const auto entries, view.blobs_of(partition, std::nullopt, SIZE_MAX));
        std::map<BlobKind, BlobCount> kinds;
        for (const auto& [id, blob] : entries) {
            if (is_accepted_as_lost(blob)) continue;
            const BlobCount one = count_of(id, blob).value();
            BlobKind kind{blob.k(),
                          blob.m(),
                          blob.missing(),
                          {},
                          one.kind.size_class,
                          blob.has_seal(),
                          blob.has_compressed()};
            if (!blob.placed()) {
                kind.holder = base::NodeId::from_bytes(blob.holder()).value_or(base::NodeId{});
            }
            BlobCount& sum = kinds[kind];
            sum = {kind, sum.blobs + 1, sum.bytes + body_length(blob),
                   sum.stored_bytes + blob.size(), sum.hashes + one.hashes};
        }
        for (const auto& [kind, sum] : kinds) counts[partition].push_back(sum);
    }
    return counts;
}

// How many partitions have a row of counts. kCorrupt: one is not as in `recounted`.
inline Result<std::size_t> check_saved_counts(const View& view, const BlobCounts& recounted) {
    std::size_t saved = 0;
    for (std::uint16_t partition = 0; partition < base::partitions(); ++partition) {
        TRY_ASSIGN(const auto row, view.rows().get(census_row(partition)));
        if (!row) continue;
        if (decode_counts(*row) != recounted[partition])
            return fail(Code::kCorrupt, "wrong counts");
        ++saved;
    }
    return saved;
}

}  // namespace hamster::meta::testing
