// After `hamster recover -lost-disks`, the log and the vote may be older than what the node has
// acknowledged. A node that is alone goes on as after any recovery: it keeps unknown shards, and
// holds locked buckets. A member first hears the others. Control loop, before the metadata is
// opened.
#pragma once

#include "node/node.h"

namespace hamster::node {

// Does nothing unless the set may be stale. It waits as long as it takes, and says why. kClosed:
// the node is to stop.
runtime::Task<Result<void>> settle_staleness(runtime::World* control, const Options* options,
                                             Identity* identity);

}  // namespace hamster::node
