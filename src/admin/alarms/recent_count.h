// How much a counter that began at 0 has grown in the last 24 hours, counted in whole hours: growth
// is forgotten after 24 to 25 hours. Pure: times come in as values.
#pragma once

#include <array>
#include <cstdint>

namespace hamster::admin {

class RecentCount {
  public:
    // The counter is at `total` after `uptime_s`. Neither of them ever falls.
    std::uint64_t update(std::uint64_t total, std::uint64_t uptime_s) {
        for (; hour_ < uptime_s / 3600; ++hour_) at_start_of_[(hour_ + 1) % kHours] = total_;
        total_ = total;
        return total - at_start_of_[(hour_ + 1) % kHours];
    }

  private:
    static constexpr std::size_t kHours = 25;  // this one, and the 24 before it
    std::array<std::uint64_t, kHours> at_start_of_{};
    std::uint64_t hour_ = 0;
    std::uint64_t total_ = 0;
};

}  // namespace hamster::admin
