// Reads what can be read of a file with unreadable sectors. Any loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>

#include "runtime/world.h"

namespace hamster::shards {

using BadBlocks = std::set<std::uint64_t>;  // their offsets in one file

// As File::read(), but blocks that answer kIo read as zeros and are added to `bad`. Those that are
// in it are not tried again. `offset` is a multiple of kBlock.
runtime::Task<Result<std::size_t>> salvage(runtime::File* file, std::uint64_t offset,
                                           base::MutableBytes out, BadBlocks* bad);

// Whether one of the blocks has a byte in [from, to).
bool touches(const BadBlocks& bad, std::uint64_t from, std::uint64_t to);

}  // namespace hamster::shards
