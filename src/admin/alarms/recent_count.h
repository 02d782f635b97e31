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

// A RecentCount of faults that leaves out the last throes of a disk: those of the half minute or
// minute before it went down, and of the seconds after. That disk has its own alarm, which must end
// with its replacement.
class RecentFaults {
  public:
    std::uint64_t update(std::uint64_t total, std::uint64_t uptime_s) {
        if (uptime_s < excuses_until_s_) excused_ = total - now_.counted;
        if (uptime_s >= marked_at_s_ + kMarkEveryS) {
            earlier_ = marked_;
            marked_ = now_;
            marked_at_s_ = uptime_s;
        }
        now_.counted = total - excused_;
        return now_.recent.update(now_.counted, uptime_s);
    }
    // Before the update() of this second.
    void note_disk_down(std::uint64_t uptime_s) {
        now_ = marked_ = earlier_;
        excuses_until_s_ = uptime_s + kCallsEndWithinS;
    }

  private:
    static constexpr std::uint64_t kMarkEveryS = 30;
    static constexpr std::uint64_t kCallsEndWithinS = 3;
    struct Tally {
        RecentCount recent;
        std::uint64_t counted = 0;
    };
    Tally now_;
    Tally marked_;
    Tally earlier_;
    std::uint64_t marked_at_s_ = 0;
    std::uint64_t excused_ = 0;
    std::uint64_t excuses_until_s_ = 0;
};

}  // namespace hamster::admin
