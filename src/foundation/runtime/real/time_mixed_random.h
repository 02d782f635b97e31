// The production implementation of `Random`: a pseudo-random generator with the wall clock mixed
// into every draw and all later ones. Without that, a VM that is restored from a snapshot with its
// memory would generate the same numbers again, and a request with a repeated id would get the
// response of the earlier request. Not for keys, and not thread-safe.
#pragma once

#include <chrono>
#include <cstdint>

#include "runtime/prng.h"

namespace hamster::runtime::real {

class TimeMixedRandom final : public Random {
  public:
    explicit TimeMixedRandom(std::uint64_t seed) : numbers_(seed) {}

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
