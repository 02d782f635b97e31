// Keeps the bodies of an import or a remote within a rate, and holds them back while clients of
// this node wait. One loop.
#pragma once

#include <cstdint>

#include "transfer/context.h"

namespace hamster::transfer {

class Throttle {
  public:
    // While the node is overloaded, each step waits so long: work goes on, but slowly.
    static constexpr std::uint64_t kYieldMs = 200;

    // `context` outlives it.
    explicit Throttle(const Context* context) : context_(context) {}

    // 0: no limit. It counts for those who wait already, too.
    void set_rate(std::uint64_t bytes_per_s) { bytes_per_s_ = bytes_per_s; }
    // For each piece of a body, and with 0 before a request that has none. False: the node does
    // not lead any more.
    runtime::Task<bool> take(std::uint64_t bytes);

  private:
    void pay_off();

    const Context* context_;
    std::uint64_t bytes_per_s_ = 0;
    // Both only grow. A caller goes on when all that was taken before it is paid.
    std::uint64_t taken_ = 0;
    std::uint64_t paid_ = 0;
    runtime::Time paid_at_;
};

}  // namespace hamster::transfer
