// How much of a disk no body gets, so that metadata, deletes and compaction can go on. Pure.
#pragma once

#include <algorithm>
#include <cstdint>

#include "base/bytes.h"

namespace hamster::shards {

inline std::uint64_t kept_free_of(std::uint64_t disk_bytes) {
    constexpr std::uint64_t kMiB = 1ULL << 20U;
    return base::round_up(std::clamp(disk_bytes / 20, 64 * kMiB, 1024 * kMiB), kMiB);
}

}  // namespace hamster::shards
