// Protects locked buckets after a recovery. The recovered metadata may lack legal holds and longer
// retention that were set later. So every bucket with object lock is held: none of its versions is
// removed until the operator releases it (docs/adr/0030). Delete markers have no locks and no data,
// so they may be removed.
#pragma once

#include <string_view>

#include "base/result.h"
#include "proto/records.pb.h"

namespace hamster::meta {

class Txn;

// What a client is told.
inline constexpr std::string_view kBucketIsHeld =
    "The metadata of this store went back to an older state, so object locks may be missing. No "
    "version of this bucket can be deleted until the operator runs: hamster retention release";

bool is_held(const proto::BucketCounters& counters, const proto::Recoveries& recoveries);

// These two for apply.
Result<bool> is_held(const Txn& txn, const proto::BucketCounters& counters);
// The bucket gets object lock now: no Recovery so far has cost it a lock.
Result<void> begin_unheld(const Txn& txn, proto::BucketCounters& counters);

}  // namespace hamster::meta
