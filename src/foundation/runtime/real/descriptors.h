// Reports how many file descriptors this process may have open (RLIMIT_NOFILE), and how many it has
// open now. Linux only.
#pragma once

#include <cstdint>

namespace hamster::runtime::real {

// Raises the limit as far as is allowed, and returns it. The default is low only for the sake of
// programs that call select().
std::uint64_t raise_descriptor_limit();

// Returns the number of open descriptors, or 0 if /proc does not tell. Blocks, for a time that
// grows with their number.
std::uint64_t count_descriptors();

}  // namespace hamster::runtime::real
