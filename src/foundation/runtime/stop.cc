#include "runtime/stop.h"

#include <algorithm>

namespace hamster::runtime {

void Stop::request() {
    is_requested_ = true;
    wake();
}

void Stop::wake() {
    const std::scoped_lock lock(mutex_);
    for (const std::weak_ptr<Timer>& weak : timers_) {
        if (const auto timer = weak.lock()) timer->end();
    }
}

Stop::Timers::iterator Stop::enter(const std::shared_ptr<Timer>& timer) const {
    const std::scoped_lock lock(mutex_);
    return timers_.insert(timers_.end(), timer);
}

void Stop::leave(Timers::iterator place) const {
    const std::scoped_lock lock(mutex_);
    timers_.erase(place);
}

Task<bool> Stop::sleep(Clock* clock, Micros duration) const {
    const Executor loop = co_await asio::this_coro::executor;
    const std::shared_ptr<Timer> timer = clock->timer(loop, std::max(duration, Micros(0)));
    // In this order: a request from another loop either finds the timer, or is seen here.
    const auto place = enter(timer);
    if (!is_requested()) co_await timer->wait();
    leave(place);
    co_return !is_requested();
}

}  // namespace hamster::runtime
