// Gives the places of one disk to others, and changes no other place. Unlike compute() it may do a
// part: with fewer disks than slots, many partitions still have a disk to spare. Pure; any thread.
#pragma once

#include <cstdint>
#include <span>

#include "placement/layout.h"
#include "placement/profile.h"

namespace hamster::placement {

struct Vacated {
    // Why the disk keeps places; of several reasons the last one here.
    enum class Obstacle : std::uint8_t { kNone, kTooFewDisks, kSpread, kNoRoom };
    Table table;
    Obstacle obstacle = Obstacle::kNone;
};

// Those of `disks` that may hold take the places, the emptiest first. Blobs of the `profiles`
// survive as many hosts and zones afterwards as with the disk.
// `shard_bytes` lie on all places together. Nothing moves if a disk would be filled above 90 %, and
// above the fullest one now.
Vacated vacate(const Table& table, std::span<const Node> disks, const DiskId& gone,
               std::span<const Profile> profiles, std::uint64_t shard_bytes);

}  // namespace hamster::placement
