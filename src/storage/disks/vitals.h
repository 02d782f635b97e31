// The health summary of one disk, which a node reports to the other nodes. They compare their own
// disks with it, to tell a dying disk from a slowdown of all (see `HealthEvaluator`). A probe is
// the small durable write with which a node tests its disk periodically.
#pragma once

#include <algorithm>
#include <cstdint>

#include "runtime/world.h"

namespace hamster::disks {

struct Vitals {
    runtime::Micros latency{0};   // recent median of the probes; 0: not known
    runtime::Micros baseline{0};  // usual latency of a probe; 0: not known
    bool is_degraded = false;
    bool operator==(const Vitals&) const = default;
};

// Converts microseconds that were stored or received. The result is at most an hour, so that no
// product with it can overflow.
inline runtime::Micros bounded_time(std::uint64_t us) {
    constexpr std::uint64_t kHour = 3'600'000'000;
    return runtime::Micros(std::min(us, kHour));
}

}  // namespace hamster::disks
