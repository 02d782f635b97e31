// Two counters by which background repair decides whether it is slowing clients down: how many
// turns of client requests were compared with their normal latency, and how many of those were late
// (latency_monitor.h). A turn is a small request, or one MiB of a large one. Both count from the
// start of the node.
#pragma once

#include <cstdint>

namespace hamster::limit {

struct LatencyCounts {
    std::uint64_t turns = 0;
    std::uint64_t late = 0;
};

}  // namespace hamster::limit
