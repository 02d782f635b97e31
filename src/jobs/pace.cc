#include "jobs/pace.h"

#include <algorithm>
#include <chrono>

namespace hamster::jobs {

namespace {

using Seconds = std::chrono::duration<double>;

constexpr Seconds kNewRateCountsWithin{0.5};

}  // namespace

void Pace::pay_off() {
    const runtime::Time now = clock_->now();
    const auto rate = static_cast<double>(bytes_per_s_);
    const double left = owed_ - Seconds(now - paid_at_).count() * rate;
    owed_ = bytes_per_s_ == 0 ? 0 : std::max(left, -Seconds(burst_).count() * rate);
    paid_at_ = now;
}

void Pace::set_rate(std::uint64_t bytes_per_s) {
    pay_off();
    bytes_per_s_ = bytes_per_s;
}

runtime::Task<bool> Pace::take(std::uint64_t bytes, Pause pause) {
    pay_off();
    const std::uint64_t before = taken_;
    taken_ += bytes;
    owed_ += static_cast<double>(bytes);
    while (true) {
        const double ahead = owed_ - static_cast<double>(taken_ - before);
        if (ahead <= 0 || bytes_per_s_ == 0) co_return true;
        const Seconds wait =
            std::min(Seconds(ahead / static_cast<double>(bytes_per_s_)), kNewRateCountsWithin);
        const bool goes_on = co_await pause(std::chrono::ceil<std::chrono::milliseconds>(wait));
        if (!goes_on) co_return false;
        pay_off();
    }
}

}  // namespace hamster::jobs
