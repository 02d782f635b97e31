// Holds the bodies of an import or a link back: for its rate limit, and while clients of this node
// wait. One loop.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

#include "jobs/pace.h"
#include "transfer/context.h"

namespace hamster::transfer {

class Throttle {
  public:
    // While the node is overloaded, each step waits so long: work goes on, but slowly.
    static constexpr runtime::Micros kYield = std::chrono::milliseconds(200);

    // `context` and `pace` outlive it. The links of one remote share a pace.
    Throttle(const Context* context, jobs::Pace* pace, jobs::Pace::Pause pause)
        : context_(context), pace_(pace), pause_(std::move(pause)) {}

    // For each piece of a body, and with 0 before a request that has none. False: the work must
    // end.
    runtime::Task<bool> take(std::uint64_t bytes);
    // As for Job::wait_for(). Empty: it holds nobody back now.
    [[nodiscard]] std::string_view waits_for() const;
    [[nodiscard]] std::uint64_t bytes_passed() const { return bytes_passed_; }

  private:
    const Context* context_;
    jobs::Pace* pace_;
    jobs::Pace::Pause pause_;
    std::size_t held_for_clients_ = 0;  // these two count callers
    std::size_t held_for_rate_ = 0;
    std::uint64_t bytes_passed_ = 0;
};

}  // namespace hamster::transfer
