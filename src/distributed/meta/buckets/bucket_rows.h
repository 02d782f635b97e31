// Reads and writes the rows of a bucket, and keeps its counters of objects, versions, uploads and
// bytes. A count that would leave its range gives kContradiction, the error for inconsistent rows.
// Private to apply, the Raft state machine.
#pragma once

#include <cstdint>
#include <optional>

#include "base/ids.h"
#include "base/result.h"
#include "meta/txn/txn.h"

namespace hamster::meta {

// Loads the row that every command on a bucket reads and writes. Returns nullopt if there is no
// such bucket.
Result<std::optional<proto::BucketCounters>> load_counters(const Txn& txn,
                                                           const base::BucketId& bucket);
// Stores the counters and updates the owner's usage. For what a client adds, use
// put_counters_within_quotas() (quotas.h).
Result<void> put_counters(Txn& txn, const base::BucketId& bucket,
                          const proto::BucketCounters& counters);
// The two rows of a bucket. Readers find its properties in `bucket`, and writers in `counters`.
struct BucketRows {
    proto::Bucket bucket;
    proto::BucketCounters counters;
};
Result<std::optional<BucketRows>> load_bucket(const Txn& txn, const base::BucketId& bucket);
// Only for changes that leave every count as it is.
void put_bucket(Txn& txn, const base::BucketId& bucket, const BucketRows& rows);
// These four add `more` to a counter and subtract `less`. Objects are keys whose newest version is
// not a delete marker.
Result<void> count_objects(const base::BucketId& bucket, proto::BucketCounters& counters,
                           std::uint64_t more, std::uint64_t less);
Result<void> count_versions(const base::BucketId& bucket, proto::BucketCounters& counters,
                            std::uint64_t more, std::uint64_t less);
Result<void> count_uploads(const base::BucketId& bucket, proto::BucketCounters& counters,
                           std::uint64_t more, std::uint64_t less);
Result<void> count_bytes(const base::BucketId& bucket, proto::BucketCounters& counters,
                         std::uint64_t more, std::uint64_t less);

}  // namespace hamster::meta
