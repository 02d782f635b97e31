#include "reconcile/pacer.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/assert.h"

namespace hamster::reconcile {

namespace {

constexpr std::array<const char*, 3> kWorkNames = {"repair", "scrub", "reencode"};
constexpr std::uint64_t kLookIfHeldMs = 200;

runtime::Micros time_to_move(std::uint64_t bytes, std::uint64_t bytes_per_s, std::uint64_t share) {
    constexpr std::uint64_t kMicrosPerSecond = 1'000'000;
    HAMSTER_ASSERT(bytes <= UINT64_MAX / kMicrosPerSecond, bytes);
    const std::uint64_t rate = std::max<std::uint64_t>(1, bytes_per_s / share);
    return runtime::Micros(static_cast<std::int64_t>(bytes * kMicrosPerSecond / rate));
}

std::uint64_t whole_ms(runtime::Micros span) {
    return (static_cast<std::uint64_t>(span.count()) + 999) / 1000;
}

}  // namespace

Pacer::Pacer(const ReconcileContext* context, Work work, base::Metrics* metrics)
    : context_(context),
      yields_(work == Work::kReencode),
      held_back_(metrics->counter("hamster_background_held_back_total",
                                  "Steps of background work that waited for an overloaded node",
                                  {{"work", kWorkNames[static_cast<std::size_t>(work)]}})) {}

runtime::Task<void> Pacer::take(std::uint64_t bytes, std::uint64_t bytes_per_s,
                                IsHeldBack is_held_back) {
    HAMSTER_ASSERT(bytes_per_s > 0);
    if (is_held_back && is_held_back()) {
        const runtime::Micros slow =
            time_to_move(std::max(bytes, kLeastStep), bytes_per_s, kOverloadShare);
        auto held = hold_back(slow, std::move(is_held_back));
        co_await std::move(held);
    }
    const std::uint64_t share = yields_ && context_->is_busy() ? kBusyShare : 1;
    const runtime::Time now = context_->now();
    const runtime::Time start = std::max(free_at_, now + -kBurst);
    free_at_ = start + time_to_move(bytes, bytes_per_s, share);
    if (start <= now) co_return;
    (void)co_await context_->pause(whole_ms(start - now));
}

// One after the other, and nothing is booked ahead: when the overload ends, no debt is left.
runtime::Task<void> Pacer::hold_back(runtime::Micros span, IsHeldBack is_held_back) {
    held_back_.add();
    co_await held_turn_.acquire(1);
    const runtime::Time end = context_->now() + span;
    while (!context_->is_stopping() && is_held_back()) {
        const runtime::Micros left = end - context_->now();
        if (left.count() <= 0) break;
        (void)co_await context_->pause(std::min(whole_ms(left), kLookIfHeldMs));
    }
    held_turn_.release(1);
}

}  // namespace hamster::reconcile
