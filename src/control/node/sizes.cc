// Derives a node's file sizes, caches and limits from its disks, memory and cores, for
// the fit_to_*() functions of node.h. A segment is a large file that holds many shards, the reserve
// file is ballast that is released when the disk fills up, and a body is object data.
#include <algorithm>

#include "node/node.h"
#include "node/store_options.h"
#include "shards/reserved_space.h"

namespace hamster::node {

namespace {
constexpr std::uint64_t kMiB = 1ULL << 20;

// A segment is at most 1/32 of the disk, so that preallocating one does not use up the remaining
// space.
void size_stores(auto* options, std::uint64_t total_bytes) {
    options->shards.segment_bytes =
        base::round_up(std::clamp(total_bytes / 32, 16 * kMiB, 256 * kMiB), kMiB);
    options->shards.small_segment_bytes = std::min(
        base::round_up(std::max(total_bytes / 64, 8 * kMiB), kMiB), options->largest_zeroed_bytes);
    options->shards.reserve_bytes = shards::reserved_space_of(total_bytes);
    // Below what a segment of 8 MiB or more holds when it has just been written.
    options->shards.compact_when_short_below = 0.85;
    options->meta.wal_file_bytes = std::min(
        base::round_up(std::max(total_bytes / 64, 16 * kMiB), kMiB), options->largest_zeroed_bytes);
    options->reserve_file_bytes =
        std::min(options->meta.wal_file_bytes + 32 * kMiB, total_bytes / 8);
    options->meta.flush_after_bytes = options->meta.wal_file_bytes;
    options->meta.keep_log_bytes = std::clamp(total_bytes / 16, 64 * kMiB, 16 * 1024 * kMiB);
    options->meta.checkpoints.after_bytes = std::clamp(total_bytes / 32, 16 * kMiB, 256 * kMiB);
    options->meta.checkpoints.reserve_bytes = options->shards.reserve_bytes;
}

}  // namespace

void fit_to_disk(Options* options, std::uint64_t total_bytes) { size_stores(options, total_bytes); }

void fit_to_disk(StoreOptions* options, std::uint64_t total_bytes) {
    size_stores(options, total_bytes);
}

std::uint64_t shard_capacity_of(std::uint64_t total_bytes) {
    Options sized;
    fit_to_disk(&sized, total_bytes);
    const std::uint64_t taken = sized.shards.reserve_bytes + sized.reserve_file_bytes +
                                sized.shards.small_segment_bytes + 2 * sized.meta.wal_file_bytes;
    return std::max(total_bytes - std::min(total_bytes, taken), total_bytes / 8);
}

// A small share: a machine may run a node for each of its disks, and what is not in these caches is
// in the system's page cache. They take memory only for rows that were read.
void fit_to_memory(Options* options, std::uint64_t memory_bytes) {
    const std::uint64_t least = std::clamp(memory_bytes / 8, 16 * kMiB, 96 * kMiB);
    const std::uint64_t caches = std::max(memory_bytes / 32, least);
    options->shards.index_cache_bytes = caches / 4;
    options->meta.store.cache_bytes = caches - options->shards.index_cache_bytes;
}

// Memory for bodies only helps while cores or disks can work on them, so it grows with those. Below
// the default, too few streams would fit, and 1 GiB has room for that much.
void fit_to_machine(Options* options, std::size_t disks) {
    const Machine& machine = options->machine;
    if (machine.memory_bytes == 0) return;
    const std::uint64_t useful = 128 * kMiB * std::max(machine.cores, disks);
    std::uint64_t& bodies = options->objects.body_memory_bytes;
    bodies = std::max(bodies, std::min(useful, machine.memory_bytes / 8));
    options->shards.write_bytes = bodies;
    reconcile::fit_repair(&options->reconcile, machine.cores, disks, machine.memory_bytes);
    options->meta.store.background_jobs =
        static_cast<int>(std::clamp<std::size_t>(machine.cores / 4, 2, 8));
    options->meta.decides_ahead = machine.has_cores_for_workers();
}

}  // namespace hamster::node
