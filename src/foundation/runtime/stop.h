// A stop signal with a cancellable sleep, similar to std::stop_source. A class whose background
// tasks sleep owns one `Stop`, and requests it in its own stop(), so that shutdown need not wait
// for the timers. May be used from any event loop.
#pragma once

#include <atomic>
#include <list>
#include <memory>
#include <mutex>

#include "runtime/world.h"

namespace hamster::runtime {

class Stop {
  public:
    // Ends all current sleeps, and makes later ones return at once.
    void request();
    [[nodiscard]] bool is_requested() const { return is_requested_; }
    // Ends the current sleeps early, without requesting a stop.
    void wake();
    // Returns false if a stop was requested. If that happened before the call, this does not
    // suspend, so a loop that ignores the result would spin.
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
