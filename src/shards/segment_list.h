// Lists shards in the order in which they lie on the disk, so that a scrub needs few seeks.
// Control loop.
#pragma once

#include "shards/core.h"

namespace hamster::shards {

// As Store::list_segment().
runtime::Task<Result<std::optional<SegmentShards>>> list_next_segment(Core* core,
                                                                      std::uint32_t from);

}  // namespace hamster::shards
