// Calls a function after what else its loop has to do now: once, however often that was asked for
// in the meantime. One loop.
#pragma once

#include <functional>
#include <utility>

#include "runtime/sync.h"

namespace hamster::raft {

class LaterCall {
  public:
    explicit LaterCall(std::function<void()> call) : call_(std::move(call)) {}

    // Makes the calls, until stop().
    runtime::Task<void> run() {
        while (!is_stopped_) {
            auto turn = is_due_ ? runtime::yield() : asked_.wait();
            co_await std::move(turn);
            hurry();
        }
    }
    void stop() {
        is_stopped_ = true;
        asked_.notify_all();
    }

    void ask() {
        is_due_ = true;
        asked_.notify_all();
    }
    // Makes the call now, if one is due.
    void hurry() {
        if (std::exchange(is_due_, false)) call_();
    }

  private:
    std::function<void()> call_;
    bool is_due_ = false;
    bool is_stopped_ = false;
    runtime::Signal asked_;
};

}  // namespace hamster::raft
