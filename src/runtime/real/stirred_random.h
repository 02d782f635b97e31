// The random numbers of a real loop. A machine that is set back to a snapshot with memory would
// draw the same ones again, and a repeated request id gets the answer of the first request. So the
// time of each draw goes into it, and into all later ones. Not for keys. One loop at a time.
#pragma once

#include <chrono>
#include <cstdint>

#include "runtime/prng.h"

namespace hamster::runtime::real {

class StirredRandom final : public Random {
  public:
    explicit StirredRandom(std::uint64_t seed) : numbers_(seed) {}

    std::uint64_t next() override {
        const auto now = std::chrono::system_clock::now().time_since_epoch();
        times_ = mix64(times_ ^ static_cast<std::uint64_t>(now.count()));
        return numbers_.next() ^ times_;
    }

  private:
    Prng numbers_;
    std::uint64_t times_ = 0;
};

}  // namespace hamster::runtime::real
