// Exponential backoff: computes how long to wait before a retry, optionally with jitter. All code
// that retries with growing delays uses this. It holds only the parameters; the caller counts the
// failures and does the waiting.
#pragma once

#include <chrono>
#include <cstdint>

#include "runtime/world.h"

namespace hamster::jobs {

struct Backoff {
    runtime::Micros first = std::chrono::seconds(1);  // it doubles with each failure
    runtime::Micros longest = std::chrono::minutes(1);

    // Returns the delay after this many consecutive failures, counted from 1.
    [[nodiscard]] runtime::Micros after(std::uint32_t failures) const;
    // Returns that delay with jitter: up to half of it is taken off at random, so that callers that
    // failed together do not retry together.
    [[nodiscard]] runtime::Micros after(std::uint32_t failures, runtime::Random* random) const;
};

}  // namespace hamster::jobs
