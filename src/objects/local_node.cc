#include "objects/local_node.h"

#include <algorithm>

namespace hamster::objects {

using runtime::Task;

namespace {

constexpr std::uint64_t kStopCheckMs = 200;  // how late stop() may be noticed

}  // namespace

Task<bool> LocalNode::pause(std::uint64_t ms) const {
    while (ms > 0 && !is_stopping()) {
        const std::uint64_t nap = std::min(ms, kStopCheckMs);
        co_await control->clock.sleep(runtime::Micros(static_cast<std::int64_t>(nap * 1000)));
        ms -= nap;
    }
    co_return !is_stopping();
}

}  // namespace hamster::objects
