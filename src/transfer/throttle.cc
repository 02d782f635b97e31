#include "transfer/throttle.h"

#include <algorithm>

namespace hamster::transfer {

// Time in which nothing was taken saves nothing up.
void Throttle::pay_off() {
    const runtime::Time now = context_->world->clock.now();
    const double earned =
        static_cast<double>((now - paid_at_).count()) / 1e6 * static_cast<double>(bytes_per_s_);
    if (bytes_per_s_ == 0 || earned >= static_cast<double>(taken_ - paid_)) {
        paid_ = taken_;
    } else if (earned >= 1) {
        paid_ += static_cast<std::uint64_t>(earned);
    } else {
        return;
    }
    paid_at_ = now;
}

runtime::Task<bool> Throttle::take(std::uint64_t bytes) {
    if (context_->is_overloaded && context_->is_overloaded()) co_await context_->pause(kYieldMs);
    pay_off();
    const std::uint64_t before = taken_;
    taken_ += bytes;
    while (paid_ < before && context_->leads()) {
        const std::uint64_t wait_ms = (before - paid_) * 1000 / bytes_per_s_ + 1;
        co_await context_->pause(std::min(wait_ms, kYieldMs));
        pay_off();
    }
    co_return context_->leads();
}

}  // namespace hamster::transfer
