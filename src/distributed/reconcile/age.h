// Tests whether a timestamp is at least a given age, as the grace periods before shards are deleted
// require. All times are cluster time (the clock of the metadata's commands), in milliseconds. A
// timestamp in the future is never old, so the unsigned subtraction cannot wrap around.
#pragma once

#include <cstdint>

namespace hamster::reconcile {

constexpr bool is_older(std::uint64_t now_ms, std::uint64_t then_ms, std::uint64_t age_ms) {
    return now_ms >= then_ms && now_ms - then_ms >= age_ms;
}

}  // namespace hamster::reconcile
