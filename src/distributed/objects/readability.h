// Decides whether a blob is readable, temporarily unavailable or lost, from the number of its
// shards that are intact or may come back. The counts of `hamster status`, `can-stop`, the listings
// and the comparisons all use this one rule, so that they cannot contradict each other. A pure
// function.
#pragma once

#include <cstdint>

namespace hamster::objects {

// Counts the shards of one blob (the stored bytes of an object or part) by their state. Each slot
// (shard position) counts once, even if several disks have it.
struct ShardTally {
    std::uint32_t intact = 0;       // on a disk that is up, and without known damage
    std::uint32_t recoverable = 0;  // damaged, or on a disk that does not answer
    bool is_beyond_repair = false;  // repair has asked all disks, and found too few slices
};

enum class Readability : std::uint8_t {
    kReadable,
    kUnavailable,  // until a disk is back, or repair has restored a damaged shard
    kLost,
};

// Any `k` shards give the blob back. A damaged shard does not count, because nobody keeps track of
// which of its stripes are good. If the good ones are enough, repair soon makes the shard intact.
constexpr Readability readability_of(std::uint32_t k, const ShardTally& shards) {
    if (k == 0 || shards.is_beyond_repair || shards.intact + shards.recoverable < k) {
        return Readability::kLost;
    }
    return shards.intact >= k ? Readability::kReadable : Readability::kUnavailable;
}

}  // namespace hamster::objects
