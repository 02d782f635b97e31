// How long to wait after a failure. All that tries again with growing pauses uses this.
#pragma once

#include <chrono>
#include <cstdint>

#include "runtime/world.h"

namespace hamster::jobs {

struct Backoff {
    runtime::Micros first = std::chrono::seconds(1);  // it doubles with each failure
    runtime::Micros longest = std::chrono::minutes(1);

    // After so many failures in a row, from 1 on.
    [[nodiscard]] runtime::Micros after(std::uint32_t failures) const;
    // The same, less up to a half by chance: those who failed together do not come back together.
    [[nodiscard]] runtime::Micros after(std::uint32_t failures, runtime::Random* random) const;
};

}  // namespace hamster::jobs
