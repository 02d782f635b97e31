// Computes the highest level that a cluster can have now, and what keeps it from the next one
// (docs/adr/0019). Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "proto/cluster.pb.h"

namespace hamster::cluster {

struct NextLevel {
    std::uint32_t level = 0;             // the highest that some member knows
    std::uint32_t possible = 0;          // that all agree to now; where the cluster is, or higher
    std::vector<std::string> waits_for;  // "n2 runs release 0.1.0"; empty: nothing
};

// Of the members as a leader sees them.
NextLevel next_level(std::uint32_t now, const proto::ClusterStatus& status);

}  // namespace hamster::cluster
