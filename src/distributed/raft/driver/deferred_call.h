// Defers a function call until the event loop has run its other ready work, and merges all requests
// that were made meanwhile into one call. The Raft driver uses it so that a burst of proposals
// shares its messages. The owner spawns run(), and calls all methods on that loop.
#pragma once

#include <functional>
#include <utility>

#include "runtime/sync.h"

namespace hamster::raft {

class DeferredCall {
  public:
    explicit DeferredCall(std::function<void()> call) : call_(std::move(call)) {}

    // Makes the calls, until stop().
    runtime::Task<void> run() {
        while (!is_stopped_) {
            auto turn = is_due_ ? runtime::yield() : asked_.wait();
            co_await std::move(turn);
            run_if_due();
        }
    }
    void stop() {
        is_stopped_ = true;
        asked_.notify_all();
    }

    // Schedules the call.
    void ask() {
        is_due_ = true;
        asked_.notify_all();
    }
    // Makes the call now, if one is due.
    void run_if_due() {
        if (std::exchange(is_due_, false)) call_();
    }

  private:
    std::function<void()> call_;
    bool is_due_ = false;
    bool is_stopped_ = false;
    runtime::Signal asked_;
};

}  // namespace hamster::raft
