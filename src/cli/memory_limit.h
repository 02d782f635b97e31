// How much memory this process may use. Blocks.
#pragma once

#include <cstdint>
#include <string>

namespace hamster::cli {

// `machine_bytes`, or the lowest limit of the process's cgroup and of those above it, version 1 or
// 2. What cannot be read is no limit. `root` stands before /proc and /sys: empty but in tests.
std::uint64_t memory_limit(std::uint64_t machine_bytes, const std::string& root = "");

}  // namespace hamster::cli
