// Rate-limits the log lines that one I/O loop writes about rejected changes (change_log.h), like a
// token bucket: a burst of kAtOnce, then one per kThenEvery. Any user can cause such lines, and a
// system journal that gets too many also drops the lines about real changes. Not thread-safe.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "runtime/world.h"

namespace hamster::s3 {

class RejectionLogLimiter {
  public:
    static constexpr std::int64_t kAtOnce = 100;
    static constexpr runtime::Micros kThenEvery = std::chrono::seconds(1);

    // Returns nullopt if this line must be suppressed; otherwise the number suppressed since the
    // last line.
    std::optional<std::uint64_t> take(runtime::Time now) {
        const runtime::Time paid_at = std::max(paid_at_, now) + kThenEvery;
        if (paid_at - now > kAtOnce * kThenEvery) {
            ++left_out_;
            return std::nullopt;
        }
        paid_at_ = paid_at;
        return std::exchange(left_out_, 0);
    }

  private:
    // When the token bucket will be full again.
    runtime::Time paid_at_;
    std::uint64_t left_out_ = 0;
};

}  // namespace hamster::s3
