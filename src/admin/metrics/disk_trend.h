// When a disk will be full, from how its free space went in the last day and the last week. Only
// lasting growth counts. Space that is taken and given back, as by a compaction, does not; nor does
// one burst, or growth that has ended. docs/adr/0035 has the reasons. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <optional>

#include "runtime/world.h"

namespace hamster::admin {

class DiskTrend {
  public:
    static constexpr runtime::Micros kWindow = std::chrono::minutes(10);
    static constexpr runtime::Micros kLeastSpan = std::chrono::hours(3);
    static constexpr runtime::Micros kSpan = std::chrono::days(7);
    static constexpr runtime::Micros kHorizon = std::chrono::days(365);

    // `room_bytes`: what can still be written. Times never go back.
    void note(runtime::Time now, std::uint64_t room_bytes);
    // At least 1. nullopt: it is not filling, not within kHorizon, or was watched for less than
    // kLeastSpan.
    [[nodiscard]] std::optional<std::uint64_t> full_in_s() const;

  private:
    struct Window {
        runtime::Time began;
        std::uint64_t most_room_bytes = 0;
    };
    // Bytes per second over the last `span`; 0: no lasting growth.
    [[nodiscard]] double growth_over(runtime::Micros span) const;

    std::deque<Window> windows_;  // that have ended, within kSpan
    std::optional<Window> open_;
    double bytes_per_s_ = 0;
};

}  // namespace hamster::admin
