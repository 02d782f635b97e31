#include "feed/context.h"

#include <algorithm>
#include <chrono>

namespace hamster::feed {

runtime::Task<bool> Context::pause(std::uint64_t ms) const {
    constexpr std::uint64_t kStopCheckMs = 200;
    while (ms > 0 && !is_stopping) {
        const std::uint64_t nap_ms = std::min(ms, kStopCheckMs);
        co_await control->clock.sleep(std::chrono::milliseconds(nap_ms));
        ms -= nap_ms;
    }
    co_return !is_stopping;
}

}  // namespace hamster::feed
