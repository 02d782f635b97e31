// Sizes and durations for people. Pure.
#pragma once

#include <cstdint>
#include <string>

namespace hamster::base {

std::string bytes_text(std::uint64_t bytes);       // 1.5 GiB
std::string duration_text(std::uint64_t seconds);  // 3 h 12 min

}  // namespace hamster::base
