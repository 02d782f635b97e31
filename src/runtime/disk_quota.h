// A quota of the file system that its free space does not show, such as a qgroup of btrfs or the
// quota of a user. It can only be found by trying. node::Reserve does that, and limits
// Disk::space() to what it finds, so that all other code sees a full disk. Any loop.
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
    // Grows when a quota refuses a write (EDQUOT), perhaps on another disk of this process.
    virtual std::uint64_t refusals() = 0;
    // Takes so much space and gives it back. False only if a quota refuses it.
    virtual Task<bool> allows(std::uint64_t bytes) = 0;

    // Disk::space() shows at most so many bytes as free.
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
