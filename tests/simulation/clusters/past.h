// A machine is set back to a snapshot of its disk, within what the others can know.
#pragma once

#include <memory>
#include <optional>

#include "clusters/world.h"
#include "raft/core.h"

namespace hamster::simulation {

struct MachineSnapshot {
    std::shared_ptr<const runtime::sim::DiskImage> disk;
    raft::Mark at_most;  // of the node on it
    raft::Members members;
};

// nullopt: the member does not serve, or votes alone.
std::optional<MachineSnapshot> take_snapshot(Member& member);
// Every voter has on its disk that the member has come further.
bool is_known_as_past(SimCluster& cluster, const Member& member, const MachineSnapshot& snapshot);
// No node takes itself for one from the past without reason, and none parts from another.
void watch_past(SimCluster& cluster, Member& member);

}  // namespace hamster::simulation
