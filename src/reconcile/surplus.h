// Finds out whether blobs are whole without the extra shards that this disk has of them
// (docs/adr/0061). It removes nothing. Control loop.
//
// 1. The disks of all slots of the blob say that they have their shard, and know of no damage. Each
//    disk gets one request for all blobs.
// 2. The twin of the extra shard, which has its slot now, is read to its end. So the extra one has
//    no byte that is not elsewhere.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "base/result.h"
#include "meta/view/view.h"
#include "reconcile/context.h"
#include "reconcile/pacer.h"
#include "runtime/task.h"
#include "shards/store.h"

namespace hamster::reconcile {

enum class Wholeness : std::uint8_t {
    kAllSlots,
    kReadable,  // k slots, for a full disk: the shards that are missing may wait for its space
};

// Those of `extra` that can go. What is not known is not among them.
runtime::Task<Result<std::set<shards::ShardId>>> dispensable_of(const DiskContext* context,
                                                                Pacer* pacer, meta::View view,
                                                                std::vector<shards::ShardId> extra,
                                                                Wholeness wanted);

}  // namespace hamster::reconcile
