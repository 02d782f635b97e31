// Damage just after a move or a drain, so that blobs can be read only with the shards that were
// left behind. Nothing may be called lost, and none of these shards may go before its slot is whole
// on another member.
#pragma once

#include <functional>

#include "clusters/recovery.h"
#include "clusters/storage.h"
#include "clusters/world.h"

namespace hamster::simulation {

// In some seeds. Before and after, the cluster is settled and every shard is in its place.
// `read_all` expects every object through every member.
void damage_after_a_move(SimCluster* cluster, ClusterStorage* storage, const Waiting& waiting,
                         const std::function<void()>& read_all);

}  // namespace hamster::simulation
