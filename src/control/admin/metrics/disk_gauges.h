// Registers the metrics about each disk of this node, and about its mirrors: the copies of the
// metadata on these disks. The values are read from `DiskControl` at each scrape, on the control
// loop, the node's one event loop for Raft and background work.
#pragma once

namespace hamster::admin {

struct Backend;

// `node` outlives every reading of the metrics.
void register_disk_gauges(const Backend* node);

}  // namespace hamster::admin
