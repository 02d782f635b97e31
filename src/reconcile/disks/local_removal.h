// Removes the shards of garbage from the disks of this node, all disks at once. A disk that is out
// of use is not waited for: if it returns, what it has are orphans. Control loop.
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

// Asked for each shard that is found. No pause comes between its answer and the removal.
using MayGo = std::function<Result<bool>(const base::BlobId&)>;

// The failure of an only disk is an error.
runtime::Task<Result<LocalRemoval>> remove_locally(const ReconcileContext* context,
                                                   std::vector<base::BlobId> blobs, MayGo may_go);

}  // namespace hamster::reconcile
