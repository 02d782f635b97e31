// A stretch of background work during which the control loop does nothing else. A request passes
// that loop several times, and may wait for a stint each time. Rows take long or not, depending on
// the cache: so pages of rows end by the clock, too. A simulated clock stands still meanwhile.
#pragma once

#include <algorithm>
#include <cstdint>

#include "reconcile/context.h"

namespace hamster::reconcile {

class TimeSlice {
  public:
    explicit TimeSlice(const ReconcileContext* context)
        : context_(context), begun_(context->now()) {}

    // To be asked after a step, so that each time slice gets somewhere.
    [[nodiscard]] bool is_over() const {
        return context_->now() - begun_ >= context_->options->time_slice;
    }
    // The pause that leaves nine tenths of the loop to others: for work that can wait.
    [[nodiscard]] std::uint64_t rest_ms() const {
        constexpr std::uint64_t kMostMs = 50;  // or a slow disk would make it last for days
        const auto took_us = static_cast<std::uint64_t>((context_->now() - begun_).count());
        return std::min(kMostMs, took_us * 9 / 1000);
    }
    // In work that cannot end with the time slice: others get the loop, and the next time slice
    // begins.
    runtime::Task<void> renew_after(std::uint64_t ms) {
        (void)co_await context_->pause(ms);
        begun_ = context_->now();
    }

  private:
    const ReconcileContext* context_;
    runtime::Time begun_;
};

}  // namespace hamster::reconcile
