// Weighted rendezvous hashing in integer arithmetic, with which the placement ranks the disks
// ("nodes") for a partition. The functions are pure and thread-safe, and private to this module.
//
// A node's cost for a partition is -log2(u) / weight, where u is a hash of both, taken as a
// fraction of one. Each node has the lowest cost with a probability proportional to its weight, and
// its cost does not depend on the other nodes. log2 is computed digit by digit by squaring, with 24
// fractional bits, so the result is identical on every machine.
#pragma once

#include <cstdint>

#include "base/disk_id.h"

namespace hamster::placement {

inline constexpr std::uint32_t kWeightBits = 26;  // of the largest weight, see tree.h
using Cost = std::uint64_t;

// -log2(hash / 2^64), 24 binary digits behind the point; 64 for 0.
std::uint64_t negative_log2(std::uint64_t hash);
// weight: 1 to 2^kWeightBits.
Cost rendezvous_cost(const base::DiskId& node, std::uint16_t partition, std::uint64_t weight);

}  // namespace hamster::placement
