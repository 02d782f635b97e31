#include "jobs/rate_limiter.h"

#include <algorithm>
#include <chrono>

namespace hamster::jobs {

namespace {

using Seconds = std::chrono::duration<double>;

constexpr Seconds kNewRateCountsWithin{0.5};

}  // namespace

void RateLimiter::pay_off() {
    const runtime::Time now = clock_->now();
    const auto rate = static_cast<double>(bytes_per_s_);
    const double left = unpaid_bytes_ - Seconds(now - paid_at_).count() * rate;
    unpaid_bytes_ = bytes_per_s_ == 0 ? 0 : std::max(left, -Seconds(burst_).count() * rate);
    paid_at_ = now;
}

void RateLimiter::set_rate(std::uint64_t bytes_per_s) {
    pay_off();
    bytes_per_s_ = bytes_per_s;
}

runtime::Task<bool> RateLimiter::take(std::uint64_t bytes, Pause pause) {
    pay_off();
    const std::uint64_t before = taken_;
    taken_ += bytes;
    unpaid_bytes_ += static_cast<double>(bytes);
    while (true) {
        const double ahead = unpaid_bytes_ - static_cast<double>(taken_ - before);
        if (ahead <= 0 || bytes_per_s_ == 0) co_return true;
        const Seconds wait =
            std::min(Seconds(ahead / static_cast<double>(bytes_per_s_)), kNewRateCountsWithin);
        const bool goes_on = co_await pause(std::chrono::ceil<std::chrono::milliseconds>(wait));
        if (!goes_on) co_return false;
        pay_off();
    }
}

}  // namespace hamster::jobs
