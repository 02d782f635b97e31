// How often and how fast the reconciler works, and how long it keeps what nothing needs any more.
#pragma once

#include <cstdint>
#include <functional>

#include "runtime/world.h"

namespace hamster::jobs {
class Outlet;
}
namespace hamster::meta {
class BlobCensus;
}
namespace hamster::proto {
class ClusterStatus;
}

namespace hamster::reconcile {

struct Options {
    std::uint64_t gc_grace_ms = 60'000;  // garbage is kept this long for slow readers
    std::uint64_t orphan_grace_ms = 0;   // 0: meta::kOrphanGraceMs
    // The metadata was put back to an older state: shards that it does not know, or expects
    // elsewhere, may be needed.
    bool keeps_unknown_shards = false;
    // True while a second history may name orphans, so that none goes. Control loop; may be empty.
    std::function<bool()> has_second_history{};
    // While it is shut, the store is a copy: no orphan goes, and no lifecycle rule acts.
    const jobs::Outlet* outlet = nullptr;
    std::uint64_t reconcile_interval_ms = 5'000;
    runtime::Micros time_slice{2000};  // see time_slice.h; 0: pages are as short as they can be
    std::uint64_t orphan_scan_interval_ms = 600'000;
    // Every partition is held against the index of shards this often, and when there is a reason.
    std::uint64_t full_walk_interval_ms = 600'000;
    // Large partitions are compared by their sums (disks/partition_check.h). Null: all are read.
    const meta::BlobCensus* census = nullptr;
    std::uint64_t large_partition_blobs = 0;  // 0: BlobCensus::kLargeFrom
    // The most of this node's repair, bytes of shards.
    std::uint64_t repair_bytes_per_s = 400'000'000;
    // All shards are read in this time, at the least rate or faster.
    std::uint64_t scrub_period_ms = 7ULL * 24 * 3600 * 1000;
    std::uint64_t scrub_least_bytes_per_s = 4ULL << 20;
    // Each blob's parity is compared with its data once in so many periods; 0: never.
    std::uint64_t parity_check_periods = 16;
    // Lifecycle rules may count days that are shorter than 24 h, as tests want them.
    bool allows_short_days = false;
    // Asks the leader how full the disks of all members are. Empty: there is always room.
    std::function<runtime::Task<Result<proto::ClusterStatus>>()> cluster_status{};
};

}  // namespace hamster::reconcile
