// Finds at a start the shards that lie behind the end of their segment's file, or in zeros at its
// end: a copy that broke off may have its full size. They stay in the index, since their other
// slices are good, and are noted as damaged. Control loop.
#pragma once

#include <cstdint>
#include <map>

#include "shards/core.h"

namespace hamster::shards {

// After the replay, before segments are sealed. `sizes`: of the files of all segments.
runtime::Task<Result<void>> find_cut_shards(Core* core,
                                            std::map<std::uint32_t, std::uint64_t> sizes);

}  // namespace hamster::shards
