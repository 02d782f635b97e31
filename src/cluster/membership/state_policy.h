// Decides which replicas of the metadata are wrong, when their sums differ after the same entry.
// Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/ids.h"

namespace hamster::cluster {

using base::NodeId;

// What a replica has after the entry that is looked at.
struct StateSum {
    NodeId id;
    std::uint64_t sum = 0;
    bool is_voter = false;
    // Since most were last alike it has made its rows itself. One that has copied them from another
    // replica says nothing about who is right.
    bool is_witness = false;
};

struct StateVerdict {
    std::optional<std::uint64_t> agreed;  // what is right
    std::vector<NodeId> open;             // they differ, and nobody can tell who is right
};

// Of those that answered, the leader among them. `voters`: how many there are.
StateVerdict judge_states(const std::vector<StateSum>& all, std::size_t voters);

}  // namespace hamster::cluster
