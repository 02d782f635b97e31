// Divides the tasks (threads) and file descriptors that the process may have among the parts of a
// node, so that none can starve another. Cores get their part first (runtime/real/limits.h). The
// node and each disk then get the least with which they work, and the rest makes them faster. The
// simulator sets no limits, and keeps its own sizes.
#pragma once

#include <cstddef>
#include <cstdint>

#include "node/node.h"

namespace hamster::node {

// Fails with kInvalid if a limit is too low for so many disks. The error names a number that is
// enough, and where to set it. Pure.
Result<void> check_limits(const Options& options, std::size_t disks);

// Sets the numbers of connections and open files. Pure.
void fit_to_descriptors(Options* options, std::size_t disks);

// Returns how many threads the pools of the drives may have beyond their first. Pure.
std::uint64_t spare_threads(const Options& options, std::size_t disks);

// Applies the last two.
void fit_to_limits(Options* options, std::size_t disks);

}  // namespace hamster::node
