// The metrics of each disk of this node, and of its mirrors. Control loop.
#pragma once

namespace hamster::admin {

struct Backend;

// `node` outlives every reading of the metrics.
void show_disks(const Backend* node);

}  // namespace hamster::admin
