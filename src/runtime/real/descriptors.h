// File descriptors of this process.
#pragma once

#include <cstdint>

namespace hamster::runtime::real {

// How many it may have. Raises the limit first as far as it may: the usual one is low for the sake
// of programs that call select().
std::uint64_t raise_descriptor_limit();

// How many it has. Blocks, the longer the more there are. 0: /proc does not say.
std::uint64_t count_descriptors();

}  // namespace hamster::runtime::real
