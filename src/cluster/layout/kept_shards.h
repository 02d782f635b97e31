// A drained member keeps its shards, and they may be the last ones. So it leaves the cluster only
// while every slot is settled on a member that is up, has looked for all its shards since its start
// and lacks none; or if it holds no shard (docs/adr/0061). Pure.
#pragma once

#include <string>

#include "base/disk_id.h"
#include "proto/cluster.pb.h"

namespace hamster::cluster {

// By what a node has said about itself. Both are true if it has said nothing.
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
