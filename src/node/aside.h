// Sets aside metadata that must not be used any more, so that the node returns to its cluster
// without it (docs/adr/0029). The metadata is moved, never deleted, and the shards stay as they
// are. It runs before the stores are opened.
#pragma once

#include "base/result.h"
#include "node/data_dir.h"
#include "proto/cluster.pb.h"
#include "runtime/world.h"

namespace hamster::node {

// Whether meta/ holds a log, a vote or a store.
runtime::Task<Result<bool>> has_metadata(runtime::Disk* disk);

// Answers the epoch, in which the node is returning now. After an interruption the next start does
// the rest.
runtime::Task<Result<proto::Epoch>> set_metadata_aside(runtime::Disk* disk, Identity* identity,
                                                       proto::Epoch epoch);

// At each start: sets aside what is to be, and lets a member return that has lost its metadata.
// Answers the epoch to start in. `has_others`: the node knows other members.
runtime::Task<Result<proto::Epoch>> prepare_epoch(runtime::Disk* disk, Identity* identity,
                                                  bool has_others);

}  // namespace hamster::node
