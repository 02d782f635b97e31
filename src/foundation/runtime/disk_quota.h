// Detects a file system quota that the reported free space does not reflect, such as a btrfs qgroup
// or a user quota. Such a quota can only be found by trying to allocate space. node::SpaceReserve
// does that, and caps Disk::space() at what it finds, so that all other code sees an ordinary full
// disk. May be used from any event loop.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>

#include "runtime/world.h"

namespace hamster::runtime {

class DiskQuota {
  public:
    static constexpr std::uint64_t kNoLimit = UINT64_MAX;

    virtual ~DiskQuota() = default;
    // Counts the writes that a quota has refused (EDQUOT), possibly on another disk of this
    // process.
    virtual std::uint64_t refusals() = 0;
    // Allocates `bytes` and frees them again. Returns false only if a quota refuses the allocation.
    virtual Task<bool> allows(std::uint64_t bytes) = 0;

    // The most bytes that Disk::space() reports as free.
    [[nodiscard]] std::uint64_t limit() const { return limit_; }
    void set_limit(std::uint64_t bytes) { limit_ = bytes; }

  protected:
    [[nodiscard]] Result<DiskSpace> limited(Result<DiskSpace> space) const {
        if (space) space->free_bytes = std::min(space->free_bytes, limit());
        return space;
    }

  private:
    std::atomic<std::uint64_t> limit_{kNoLimit};
};

}  // namespace hamster::runtime
