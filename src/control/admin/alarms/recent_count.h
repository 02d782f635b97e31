// Sliding 24-hour windows over counters that start at 0, so that an alarm about errors ends when
// the errors stop. The window moves in whole hours, so an increase is forgotten after 24 to 25
// hours. The caller passes the time in; there is no I/O.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

namespace hamster::admin {

class RecentCount {
  public:
    // Records that the counter is at `total` after `uptime_s`, and returns its increase within the
    // window. Neither argument may ever decrease.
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

// A RecentCount of the faults of the disks that are in use. A disk that is down has its own alarm,
// which must end with its replacement. If it comes back, its faults count again.
class RecentFaults {
  public:
    // Maps each disk's number to its faults since it was last opened, or to nullopt if it is down.
    using Counts = std::map<std::uint32_t, std::optional<std::uint64_t>>;

    // Returns the faults within the window, summed over the disks that are not down.
    std::uint64_t update(const Counts& counts, std::uint64_t uptime_s) {
        std::erase_if(disks_, [&counts](const auto& disk) { return !counts.contains(disk.first); });
        std::uint64_t sum = 0;
        for (const auto& [number, count] : counts) {
            OfDisk& disk = disks_[number];
            const std::uint64_t before = std::exchange(disk.last, count.value_or(0));
            if (disk.last < before) disk.of_earlier_openings += before;
            if (count) sum += disk.recent.update(disk.of_earlier_openings + disk.last, uptime_s);
        }
        return sum;
    }

  private:
    struct OfDisk {
        RecentCount recent;
        std::uint64_t last = 0;
        std::uint64_t of_earlier_openings = 0;
    };
    std::map<std::uint32_t, OfDisk> disks_;
};

}  // namespace hamster::admin
