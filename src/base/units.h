// Sizes, durations and counts for people. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace hamster::base {

std::string bytes_text(std::uint64_t bytes);       // 1.5 GiB
std::string duration_text(std::uint64_t seconds);  // 3 h 12 min

std::string count_text(std::uint64_t count, std::string_view what);  // 1 shard, 2 shards

}  // namespace hamster::base
