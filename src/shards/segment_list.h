// Lists shards in the order in which they lie on the disk, so that a scrub needs few seeks. A small
// segment is verified on the way. The index is asked about it only if a record is damaged or may be
// missing: a look-up for each record would be a seek for each. Control loop.
#pragma once

#include "shards/core.h"

namespace hamster::shards {

// As Store::list_segment().
runtime::Task<Result<std::optional<SegmentShards>>> list_next_segment(Core* core,
                                                                      std::uint32_t from,
                                                                      std::uint32_t small_below);

}  // namespace hamster::shards
