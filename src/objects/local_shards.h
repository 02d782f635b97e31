// What the data path does to finished shards of this node, for its own requests and for those of
// other nodes: look them up, have them restored, give them up. It never removes a shard of a blob
// that the metadata knows. Any loop, except where said.
#pragma once

#include <vector>

#include "base/assert.h"
#include "objects/local_node.h"
#include "objects/repair.h"

namespace hamster::objects {

class LocalShards {
  public:
    explicit LocalShards(const LocalNode* node) : node_(node) {}

    // Once, before the first request.
    void attach(Repair* repair) { repair_ = repair; }
    [[nodiscard]] Repair& repair() const {
        HAMSTER_ASSERT(repair_ != nullptr);
        return *repair_;
    }

    // What this node has of each. Control loop.
    runtime::Task<std::vector<Holding>> look_up(std::vector<shards::ShardId> shards);
    // Repair::pull(), from any loop.
    runtime::Task<Result<void>> restore(BlobPlace blob, base::Slot slot);
    // kConflict: the blob was committed, and its shard stays.
    runtime::Task<Result<void>> remove_unnamed(shards::ShardId shard);
    // The same; an error is only logged.
    runtime::Task<void> discard(shards::ShardId shard);

  private:
    const LocalNode* node_;
    Repair* repair_ = nullptr;
};

}  // namespace hamster::objects
