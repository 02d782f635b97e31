// The data path's operations on completed shards on this node's disks, for its own requests and for
// those of other nodes: read them, look them up, have them repaired, and delete those of an aborted
// upload. It never deletes a shard of a blob that the metadata knows. Any event loop may call it,
// except where a comment says otherwise.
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
                                             std::uint32_t stripe, shards::ReadAhead ahead = {});
    // What the disk has of each. All are kUnknown if it is out of use, or is one of several and
    // hangs. Control loop.
    runtime::Task<std::vector<ShardState>> look_up(base::DiskId disk,
                                                   std::vector<shards::ShardId> shards);
    // Repair::note_suspect(), unless the disk is out of use.
    void note_suspect(const base::DiskId& disk, const shards::ShardId& shard);
    // Repair::pull(), from any loop.
    runtime::Task<Result<void>> restore(base::DiskId disk, BlobPlace blob, base::Slot slot);
    // Deletes a shard of an aborted upload. Fails with kConflict if the blob was committed.
    runtime::Task<Result<void>> remove_uncommitted(base::DiskId disk, shards::ShardId shard);
    // The same; an error is only logged.
    runtime::Task<void> discard(base::DiskId disk, shards::ShardId shard);

  private:
    const LocalNode* node_;
    Repair* repair_ = nullptr;
};

}  // namespace hamster::objects
