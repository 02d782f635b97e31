// Compares ages in cluster time. A time in the future is never old. Pure.
#pragma once

#include <cstdint>

namespace hamster::reconcile {

constexpr bool is_older(std::uint64_t now_ms, std::uint64_t then_ms, std::uint64_t age_ms) {
    return now_ms >= then_ms && now_ms - then_ms >= age_ms;
}

}  // namespace hamster::reconcile
