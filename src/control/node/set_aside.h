// Moves a node's metadata out of use, so that the node rejoins its cluster and receives the
// metadata of the other members (docs/adr/0029). This is needed when its own copy is damaged or
// lost, or when the cluster was recovered without it. The files are moved to meta/set-aside-N,
// never deleted, and the shards are not touched.
//
// These functions run before the stores are opened. "Epoch" is the recovery epoch: the history of a
// cluster from one `hamster recover` to the next (cluster/identity/epoch.h).
#pragma once

#include "base/result.h"
#include "node/data_dir.h"
#include "proto/cluster.pb.h"
#include "runtime/world.h"

namespace hamster::node {

// Whether meta/ holds a Raft log, a vote file or a metadata store.
runtime::Task<Result<bool>> has_metadata(runtime::Disk* disk);

// Moves the metadata and returns the stored epoch, whose state is now RETURNING (rejoining). If it
// is interrupted, the next start finishes the move.
runtime::Task<Result<proto::Epoch>> set_metadata_aside(runtime::Disk* disk, Identity* identity,
                                                       proto::Epoch epoch);

// Called at each start. Finishes a pending move, and makes a member that has lost its metadata
// rejoin. Returns the epoch to start in. `has_others` says that the node knows other members.
runtime::Task<Result<proto::Epoch>> prepare_epoch(runtime::Disk* disk, Identity* identity,
                                                  bool has_others);

}  // namespace hamster::node
