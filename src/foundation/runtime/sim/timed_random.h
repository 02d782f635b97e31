// The random numbers of the simulated world. A value depends on the seed, on the name of its
// stream, on the virtual time, and on how many values that stream has given at this same time.
//
// It does not depend on what was drawn earlier. So a change of the code that adds an unrelated
// timer, read or random id leaves all other latencies and faults as they were, and a recorded seed
// keeps its course. With one shared stream, each such change would give every seed another run.
#pragma once

#include <cstdint>

#include "runtime/prng.h"
#include "runtime/world.h"

namespace hamster::runtime::sim {

class TimedRandom final : public Random {
  public:
    // `now` is the clock of the scheduler, and must outlive the last draw.
    TimedRandom(std::uint64_t key, const Time* now) : key_(key), now_(now) {}

    std::uint64_t next() override {
        if (drawn_at_ != *now_) {
            drawn_at_ = *now_;
            base_ = mix64(key_ ^ mix64(static_cast<std::uint64_t>(now_->us)));
            count_ = 0;
        }
        return mix64(base_ ^ mix64(count_++));
    }

  private:
    std::uint64_t key_;
    const Time* now_;
    Time drawn_at_ = Time::never();
    std::uint64_t base_ = 0;
    std::uint64_t count_ = 0;
};

}  // namespace hamster::runtime::sim
