// Decides whether the shards that remain on a drained node or disk may still be needed. Draining
// does not delete them, and they may be the last copies. So the node may be removed only if it
// holds no shard, or if no slot is moving and every slot is on a member that is up, has checked all
// its shards since it started, and lacks none (docs/adr/0061). The functions are pure.
#pragma once

#include <string>

#include "base/disk_id.h"
#include "proto/cluster.pb.h"

namespace hamster::cluster {

// Both go by the node's health report, and return true if it has reported nothing.
bool may_lack_shards(const proto::Health& health);
bool may_hold_shards(const proto::Health& health);
// The same of one of its disks.
bool may_lack_shards(const proto::Health& health, const proto::DiskHealth& disk);
bool may_hold_shards(const proto::DiskHealth& disk);

// Why others may need the shards that a member keeps. Empty: they do not, or it is not drained.
std::string why_needed(const proto::ClusterStatus& status,
                       const proto::ClusterStatus::Member& member);
// The same of a disk that a member lists.
std::string why_disk_is_needed(const proto::ClusterStatus& status, const base::DiskId& disk);

}  // namespace hamster::cluster
