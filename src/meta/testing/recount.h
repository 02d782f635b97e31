// Counts all blobs from their rows, for comparison with a BlobCensus. For tests.
#pragma once

#include <map>
#include <utility>

#include "base/partitions.h"
#include "meta/replica/blob_census.h"
#include "meta/view/view.h"

namespace hamster::meta::testing {

inline Result<BlobCounts> recount(const View& view) {
    BlobCounts counts(base::partitions());
    for (std::uint16_t partition = 0; partition < base::partitions(); ++partition) {
        TRY_ASSIGN(const auto entries, view.blobs_of(partition, std::nullopt, SIZE_MAX));
        std::map<BlobKind, std::pair<std::uint64_t, std::uint64_t>> kinds;
        for (const auto& [id, blob] : entries) {
            if (is_accepted_as_lost(blob)) continue;
            BlobKind kind{blob.k(), blob.m(), blob.missing()};
            if (!blob.placed()) {
                kind.holder = base::NodeId::from_bytes(blob.holder()).value_or(base::NodeId{});
            }
            ++kinds[kind].first;
            kinds[kind].second += body_length(blob);
        }
        for (const auto& [kind, sum] : kinds) {
            counts[partition].push_back({kind, sum.first, sum.second});
        }
    }
    return counts;
}

}  // namespace hamster::meta::testing
