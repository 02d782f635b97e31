// How much of the machine this process may use: the lowest limit of its cgroup and of those above
// it, version 1 or 2. What cannot be read is no limit. `root` stands before /proc and /sys: empty
// but in tests. Blocks.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

namespace hamster::runtime::real {

std::uint64_t memory_limit(std::uint64_t machine_bytes, const std::string& root = "");
// A part of a core counts as a whole one.
std::size_t core_limit(std::size_t machine_cores, const std::string& root = "");
// The limit, of the cores on which the process may run. At least 1.
std::size_t usable_cores();

}  // namespace hamster::runtime::real
