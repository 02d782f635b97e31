// Parses byte sizes as an operator types them, and formats sizes, durations and counts for messages
// and command output. The formatted sizes and durations are rounded for reading. No I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"

namespace hamster::base {

// 4096, 500GiB, 1.5T. K, M, G, T, P and KiB to PiB count by 1024; kB, MB, GB, TB and PB by 1000.
Result<std::uint64_t> parse_bytes(std::string_view text);

std::string bytes_text(std::uint64_t bytes);       // 1.5 GiB
std::string duration_text(std::uint64_t seconds);  // 3 h 12 min

std::string count_text(std::uint64_t count, std::string_view what);  // 1 shard, 2 shards

}  // namespace hamster::base
