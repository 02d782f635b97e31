// Keeps work within a rate in bytes per second. A caller goes on when all that was taken before it
// has had its time. One loop.
#pragma once

#include <cstdint>
#include <functional>

#include "runtime/world.h"

namespace hamster::jobs {

class Pace {
  public:
    // Sleeps, as Job::pause() does. False: the caller must give up.
    using Pause = std::function<runtime::Task<bool>(runtime::Micros)>;

    // Time in which nothing was taken counts for `burst` at most.
    explicit Pace(runtime::Clock* clock, runtime::Micros burst = {})
        : clock_(clock), burst_(burst) {}

    // 0: no limit. It counts for those who wait already, too.
    void set_rate(std::uint64_t bytes_per_s);
    // False if `pause` has said so.
    runtime::Task<bool> take(std::uint64_t bytes, Pause pause);

  private:
    void pay_off();

    runtime::Clock* clock_;
    runtime::Micros burst_;
    std::uint64_t bytes_per_s_ = 0;
    std::uint64_t taken_ = 0;  // only grows
    double owed_ = 0;          // bytes of it that have not had their time; below 0: saved up
    runtime::Time paid_at_;
};

}  // namespace hamster::jobs
