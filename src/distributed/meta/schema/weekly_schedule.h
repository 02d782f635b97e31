// A schedule that gives each placement partition one turn a week. Background checks that normally
// rely on a partition's counts and checksums use it to read the partition in full now and then. The
// turns are spread over the week by the calendar, so that restarts neither repeat nor put off the
// work. No I/O: the caller passes the time.
#pragma once

#include <cstdint>

#include "base/partitions.h"

namespace hamster::meta {

class WeeklySchedule {
  public:
    static constexpr std::uint64_t kWeekMs = 7ULL * 24 * 3600 * 1000;

    explicit WeeklySchedule(std::uint64_t unix_ms) : first_(number_at(unix_ms)), end_(first_) {}
    // Selects the partitions whose turn has come since the last call, for includes(). Returns false
    // if there are none.
    bool advance(std::uint64_t unix_ms) {
        first_ = end_;
        end_ = number_at(unix_ms);
        return first_ < end_;
    }
    [[nodiscard]] bool includes(std::uint16_t partition) const {
        return first_ < end_ && (partition - first_) % base::partitions() < end_ - first_;
    }

  private:
    static std::uint64_t number_at(std::uint64_t unix_ms) {
        return unix_ms / (kWeekMs / base::partitions());
    }

    std::uint64_t first_;
    std::uint64_t end_;
};

}  // namespace hamster::meta
