// Throttles background work to a rate in bytes per second, like a token bucket. A caller of take()
// waits until all bytes that were taken before it have been paid for at that rate; its own bytes
// delay the next caller. Use it from one event loop.
#pragma once

#include <cstdint>
#include <functional>

#include "runtime/world.h"

namespace hamster::jobs {

class RateLimiter {
  public:
    // Sleeps, like Job::pause(). Returns false if the caller must give up.
    using Pause = std::function<runtime::Task<bool>(runtime::Micros)>;

    // Idle time earns credit, up to `burst`.
    explicit RateLimiter(runtime::Clock* clock, runtime::Micros burst = {})
        : clock_(clock), burst_(burst) {}

    // 0 means no limit. The new rate also applies to callers that are already waiting.
    void set_rate(std::uint64_t bytes_per_s);
    // Waits, by calling `pause`, until the caller may transfer `bytes`. Returns false if `pause`
    // did.
    runtime::Task<bool> take(std::uint64_t bytes, Pause pause);

  private:
    void pay_off();

    runtime::Clock* clock_;
    runtime::Micros burst_;
    std::uint64_t bytes_per_s_ = 0;
    std::uint64_t taken_ = 0;  // only grows
    double unpaid_bytes_ = 0;  // the bytes of taken_ that are not paid for yet; negative: credit
    runtime::Time paid_at_;
};

}  // namespace hamster::jobs
