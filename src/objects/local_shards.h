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

    // As Store::read(). kUnavailable if the disk is out of use, or goes out of use meanwhile.
    runtime::Task<Result<base::Buffer>> read(base::DiskId disk, shards::ShardId shard,
                                             std::uint32_t stripe, shards::Ahead ahead = {});
    // What the disk has of each. All are kUnknown if it is out of use, or is one of several and
    // hangs. Control loop.
    runtime::Task<std::vector<Holding>> look_up(base::DiskId disk,
                                                std::vector<shards::ShardId> shards);
    // Repair::note_suspect(), unless the disk is out of use.
    void note_suspect(const base::DiskId& disk, const shards::ShardId& shard);
    // Repair::pull(), from any loop.
    runtime::Task<Result<void>> restore(base::DiskId disk, BlobPlace blob, base::Slot slot);
    // kConflict: the blob was committed, and its shard stays.
    runtime::Task<Result<void>> remove_unnamed(base::DiskId disk, shards::ShardId shard);
    // The same; an error is only logged.
    runtime::Task<void> discard(base::DiskId disk, shards::ShardId shard);

  private:
    const LocalNode* node_;
    Repair* repair_ = nullptr;
};

}  // namespace hamster::objects
