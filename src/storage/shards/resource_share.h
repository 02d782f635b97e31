// Divides a node's budgets of memory and open files among its shard stores, of which there is one
// for each disk. Each store gets a fixed part instead of drawing from a common pool, so that a
// store whose disk hangs cannot starve the others. The function is pure.
#pragma once

#include <algorithm>

#include "shards/file_cache.h"

namespace hamster::shards {

// RocksDB takes no lower limit of open files. It includes ten that are not tables.
inline constexpr int kLeastTables = 20;

struct ResourceShare {
    std::size_t open_segments = 0;
    std::uint64_t cache_bytes = 0;
    // These stay as they were when the store was opened.
    int open_tables = 0;
    std::uint64_t memtable_bytes = 0;
    std::size_t write_bytes = 0;  // accepted for large shards and not written yet, over all writers
};

inline ResourceShare share_of(const Options& options, std::size_t stores) {
    constexpr std::uint64_t kMiB = 1ULL << 20U;
    stores = std::max<std::size_t>(stores, 1);
    const std::uint64_t cache = options.index_cache_bytes;
    return {
        .open_segments = std::max(options.open_segments / stores, FileCache::kLeast),
        .cache_bytes = std::max(cache / stores, std::min(cache, kMiB)),
        .open_tables = std::max(options.open_tables / static_cast<int>(stores), kLeastTables),
        .memtable_bytes = std::clamp(64 * kMiB / stores, kMiB, 8 * kMiB),
        .write_bytes = std::clamp(options.write_bytes / stores, 8 * kMiB, options.write_bytes / 4)};
}

}  // namespace hamster::shards
