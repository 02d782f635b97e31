// A stop that ends a sleep. A class with tasks that sleep has one Stop, and its stop() requests it.
// Any loop.
#pragma once

#include <atomic>
#include <list>
#include <memory>
#include <mutex>

#include "runtime/world.h"

namespace hamster::runtime {

class Stop {
  public:
    // Ends all sleeps, and those that begin later.
    void request();
    [[nodiscard]] bool is_requested() const { return is_requested_; }
    // Ends the sleeps that have begun, and stops nothing.
    void wake();
    // False: the stop is requested. If it was before the call, this does not suspend: a loop must
    // end then.
    Task<bool> sleep(Clock* clock, Micros duration) const;

  private:
    // Weak, because a simulated crash destroys the sleepers without resuming them.
    using Timers = std::list<std::weak_ptr<Timer>>;

    Timers::iterator enter(const std::shared_ptr<Timer>& timer) const;
    void leave(Timers::iterator place) const;

    std::atomic<bool> is_requested_ = false;
    mutable std::mutex mutex_;
    mutable Timers timers_;
};

}  // namespace hamster::runtime
