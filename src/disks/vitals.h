// What a node tells the others about its disk.
#pragma once

#include <algorithm>
#include <cstdint>

#include "runtime/world.h"

namespace hamster::disks {

struct Vitals {
    runtime::Micros latency{0};   // of a probe, lately; 0: not known
    runtime::Micros baseline{0};  // of a probe, usually; 0: not known
    bool is_degraded = false;
    bool operator==(const Vitals&) const = default;
};

// Of a number that was stored or sent: an hour at most, so that no product of it can overflow.
inline runtime::Micros bounded_time(std::uint64_t us) {
    constexpr std::uint64_t kHour = 3'600'000'000;
    return runtime::Micros(std::min(us, kHour));
}

}  // namespace hamster::disks
