// The space that the disks of all members have for shards. Control loop.
#pragma once

#include "admin/backend.h"
#include "disks/disk_set.h"
#include "proto/cluster.pb.h"

namespace hamster::node {

// The status of the cluster, in which what disks keep for the metadata does not count as free.
// Nodes do not tell how much that is, but all have the same metadata. `set` may be null.
runtime::Task<Result<proto::ClusterStatus>> space_for_shards(const admin::Backend* node,
                                                             runtime::Disk* home,
                                                             const disks::DiskSet* set);

}  // namespace hamster::node
