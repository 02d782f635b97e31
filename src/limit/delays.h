// How many turns of clients a node has compared with their normal time, and how many of these were
// late (delay_watch.h). Both count from the start of the node.
#pragma once

#include <cstdint>

namespace hamster::limit {

struct Delays {
    std::uint64_t turns = 0;
    std::uint64_t late = 0;
};

}  // namespace hamster::limit
