// Where to search for shards after a recovery. The recovered metadata may be older than the last
// moves of shards, so a shard may lie on any member. A read or a repair that finds too few shards
// then asks all members (docs/adr/0029). Any loop.
#pragma once

#include <functional>
#include <vector>

#include "base/ids.h"
#include "meta/view/view.h"

namespace hamster::objects {

// The members that are up. None if the metadata never went back, or cannot be read.
std::vector<base::NodeId> nodes_to_search(const meta::View& view,
                                          const std::function<bool(const base::NodeId&)>& is_up);

}  // namespace hamster::objects
