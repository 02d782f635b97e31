// Finds out how much memory and how many CPU cores and tasks this process may use, for example in a
// container. The result is the lowest limit of its cgroup and that cgroup's ancestors, in cgroup v1
// or v2. A file that cannot be read counts as no limit. `root` is a prefix for the paths /proc and
// /sys, and is empty except in tests. All functions block.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "runtime/real/limits.h"

namespace hamster::runtime::real {

std::uint64_t memory_limit(std::uint64_t machine_bytes, const std::string& root = "");
// A fractional CPU limit is rounded up.
std::size_t core_limit(std::size_t cores, const std::string& root = "");
// The limit that leaves this process the fewest tasks.
TaskLimit cgroup_task_limit(const std::string& root = "");
// core_limit() applied to the cores on which the process may run. At least 1.
std::size_t machine_cores();
// Those of them for which the process has enough tasks and descriptors (limits.h).
std::size_t usable_cores();
// For tests of many threads on a small machine: machine_cores() returns this from now on.
void pretend_cores(std::size_t cores);

}  // namespace hamster::runtime::real
