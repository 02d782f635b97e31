// Computes the space of a disk that is reserved, and never given to object data, so that metadata
// writes, deletes and compaction still work when the disk is otherwise full. It is 5 % of the disk,
// but at least 64 MiB and at most 1 GiB.
#pragma once

#include <algorithm>
#include <cstdint>

#include "base/bytes.h"

namespace hamster::shards {

inline std::uint64_t reserved_space_of(std::uint64_t disk_bytes) {
    constexpr std::uint64_t kMiB = 1ULL << 20U;
    return base::round_up(std::clamp(disk_bytes / 20, 64 * kMiB, 1024 * kMiB), kMiB);
}

}  // namespace hamster::shards
