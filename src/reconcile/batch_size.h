// Chooses how many background jobs run side by side. The number grows while a larger batch takes no
// longer. It shrinks when batches get slower, because then clients wait in the same queues. Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>

namespace hamster::reconcile {

class BatchSize {
  public:
    static constexpr std::size_t kLeast = 2;
    static constexpr std::size_t kMost = 32;

    [[nodiscard]] std::size_t value() const { return value_; }

    // Of a batch of `count`. One that was not full says nothing about a full one.
    void note(std::size_t count, std::chrono::microseconds took) {
        if (count < value_) return;
        // When even the smallest batches are slower, the fastest one had luck or nothing to do.
        if (value_ == kLeast) fastest_ += took / 128;
        fastest_ = std::min(took, fastest_);
        const bool is_queueing = took > fastest_ + fastest_ / 2 + kHarmless;
        value_ = std::clamp(is_queueing ? value_ * 3 / 4 : value_ + 1, kLeast, kMost);
    }

  private:
    static constexpr std::chrono::milliseconds kHarmless{10};

    std::size_t value_ = 4 * kLeast;
    std::chrono::microseconds fastest_ = std::chrono::hours(1);
};

}  // namespace hamster::reconcile
