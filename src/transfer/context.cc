#include "transfer/context.h"

#include <algorithm>
#include <chrono>

namespace hamster::transfer {

runtime::Task<bool> Context::pause(std::uint64_t ms) const {
    constexpr std::uint64_t kStopCheckMs = 200;
    while (ms > 0 && !is_stopping()) {
        const std::uint64_t nap_ms = std::min(ms, kStopCheckMs);
        co_await world->clock.sleep(std::chrono::milliseconds(nap_ms));
        ms -= nap_ms;
    }
    co_return !is_stopping();
}

std::uint64_t Context::retry_ms(std::uint32_t failures) const {
    constexpr std::uint32_t kMostDoublings = 20;
    const std::uint32_t doublings = std::clamp(failures, 1U, kMostDoublings) - 1;
    const std::uint64_t most =
        std::min(options.first_retry_ms << doublings, options.longest_retry_ms);
    return most - world->random.below(most / 2 + 1);
}

s3::Context Context::for_s3() const {
    return {.world = world,
            .metadata = metadata,
            .objects = objects,
            .settings = s3,
            .metrics = metrics,
            .keys = key_ring};
}

}  // namespace hamster::transfer
