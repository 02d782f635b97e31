// Detects a hanging disk for the shard store. The disk hangs if a writer is waiting and no write at
// all has completed for a second. The waiting time of a single writer would not show that, because
// on a busy disk it queues behind others. hangs() may be called from any thread, and the rest only
// on the store's event loop.
#pragma once

#include <atomic>
#include <cstdint>

#include "base/assert.h"
#include "runtime/real/shortage.h"
#include "runtime/world.h"

namespace hamster::shards {

class HangDetector {
  public:
    // A hard disk needs about a hundredth of this for a durable write.
    static constexpr runtime::Micros kLimit = std::chrono::seconds(1);

    void begin_wait(runtime::Time now) {
        if (waiting_++ == 0) since_us_ = now.us;
    }
    void end_wait() {
        HAMSTER_ASSERT(waiting_ > 0);
        if (--waiting_ == 0) since_us_ = kNobodyWaits;
    }
    // Records that any write or fsync has completed.
    void wrote(runtime::Time now) {
        if (waiting_ > 0) since_us_ = now.us;
    }
    // A writer that waits for a descriptor says nothing about the disk.
    [[nodiscard]] bool hangs(runtime::Time now) const {
        return since_us_.load() <= now.us - kLimit.count() &&
               !runtime::real::has_had_shortage(kLimit);
    }

  private:
    static constexpr std::int64_t kNobodyWaits = INT64_MAX;

    std::uint64_t waiting_ = 0;
    std::atomic<std::int64_t> since_us_{kNobodyWaits};
};

}  // namespace hamster::shards
