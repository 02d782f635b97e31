// How much a counter that began at 0 has grown in the last 24 hours, counted in whole hours: growth
// is forgotten after 24 to 25 hours. Pure: times come in as values.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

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

// A RecentCount of the faults of the disks that are in use. A disk that is down has its own alarm,
// which must end with its replacement. If it comes back, its faults count again.
class RecentFaults {
  public:
    // By the number of each disk: its faults since it was last opened. Nullopt: it is down.
    using Counts = std::map<std::uint32_t, std::optional<std::uint64_t>>;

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
