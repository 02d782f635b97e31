// Deletes the shards of garbage blobs (stored bodies that nothing refers to) from all disks of this
// node in parallel, for the garbage collector (collector.h). A disk that is out of use is skipped:
// if it returns, the orphan scan deletes what it still has. Call it on the control loop, the node's
// one event loop for Raft and background work.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <vector>

#include "reconcile/context.h"

namespace hamster::reconcile {

struct LocalRemoval {
    std::set<base::BlobId> left;  // on a disk that hangs, or that has failed to remove them
    std::optional<Error> error;   // the first such failure
};

// Decides for each shard found whether to delete it. Nothing suspends between this and the
// deletion.
using MayDelete = std::function<Result<bool>(const base::BlobId&)>;

// Returns a disk's failure as an error only if it is the node's only disk.
runtime::Task<Result<LocalRemoval>> remove_locally(const ReconcileContext* context,
                                                   std::vector<base::BlobId> blobs,
                                                   MayDelete may_delete);

}  // namespace hamster::reconcile
