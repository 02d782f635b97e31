// After a recovery the metadata may be older than the places of the shards: slots that moved since
// are not where it says. Whoever finds too few shards asks every member for them (docs/adr/0029).
// Any loop.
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
