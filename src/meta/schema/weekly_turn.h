// What is known by its sum is still read once a week: each partition at its own time, by the
// calendar, so that restarts neither repeat nor put off the work. Pure.
#pragma once

#include <cstdint>

#include "base/partitions.h"

namespace hamster::meta {

class WeeklyTurn {
  public:
    static constexpr std::uint64_t kWeekMs = 7ULL * 24 * 3600 * 1000;

    explicit WeeklyTurn(std::uint64_t unix_ms) : first_(number_at(unix_ms)), end_(first_) {}
    // It is now the turn of those whose time has come since the last call. False: of none.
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
