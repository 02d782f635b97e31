// Finds the disks of a node, for `serve` and for the verbs that work on them while it is stopped.
#pragma once

#include "disks/disk_set.h"
#include "node/disks/options.h"

namespace hamster::node {

// For DiskSet::open(). `process` outlives the set.
disks::SetOptions set_options(runtime::World* process, const DiskOptions& options);

}  // namespace hamster::node
