// Decides when the clients of the load generator (`hamster bench`) send. `Schedule` gives the send
// times for an open-loop run at a fixed rate, and backoff() gives the jittered delay after the
// server has throttled a request. No I/O.
#pragma once

#include <chrono>
#include <cstdint>

#include "jobs/backoff.h"
#include "runtime/world.h"

namespace hamster::bench {

// The times of the requests of one of `threads` threads, so that together they offer `rate` in a
// second. They do not depend on how fast the server answers.
class Schedule {
  public:
    Schedule(runtime::Time start, std::uint64_t rate, std::uint64_t thread, std::uint64_t threads)
        : start_(start), rate_(rate), next_(thread), threads_(threads) {}

    runtime::Time next() {
        const std::uint64_t us = next_ / rate_ * 1'000'000 + next_ % rate_ * 1'000'000 / rate_;
        next_ += threads_;
        return start_ + runtime::Micros(static_cast<std::int64_t>(us));
    }

  private:
    runtime::Time start_;
    std::uint64_t rate_;
    std::uint64_t next_;
    std::uint64_t threads_;
};

// The pause after so many refusals in a row, at least one: a random part of 1 s, 2 s, then 4 s.
// AWS's SDKs begin so. They give up soon after; this client does not.
inline runtime::Micros backoff(unsigned refusals, runtime::Random* random) {
    constexpr jobs::Backoff kMost{std::chrono::seconds(1), std::chrono::seconds(4)};
    const auto most_us = static_cast<std::uint64_t>(kMost.after(refusals).count());
    return runtime::Micros(static_cast<std::int64_t>(random->below(most_us)));
}

}  // namespace hamster::bench
