// Checks that the shards of a blob agree with each other. Checksums cannot show this: a node with
// faulty memory can compute wrong bytes and give them a valid checksum. So now and then the node of
// the first slot fetches one stripe from all nodes and computes its parity again.
// A small blob has only copies: each disk holds its own against the hash of the body, which costs
// no other disk a seek. Control loop.
#pragma once

#include <cstdint>
#include <optional>

#include "base/metrics.h"
#include "reconcile/context.h"
#include "reconcile/pacer.h"

namespace hamster::reconcile {

class ParityCheck {
  public:
    ParityCheck(const ReconcileContext* context, base::Metrics* metrics);

    // Each blob has its turn once in `count` turns. `before`: when this node was here last.
    struct Turns {
        std::uint64_t before = 0;
        std::uint64_t now = 0;
        std::uint64_t count = 0;
    };
    // Whether its turn has come since then.
    [[nodiscard]] bool is_due(const shards::ShardId& shard, const Turns& turns) const;
    // False: the slices contradict each other. What cannot be fetched now is no contradiction.
    runtime::Task<bool> fits(const DiskContext* disk, shards::ShardId shard, Pacer* pacer,
                             std::uint64_t bytes_per_s);

  private:
    struct Known {
        proto::Blob row;
        objects::BlobPlace place;
    };
    // Nullopt: there is nothing to compare now.
    [[nodiscard]] std::optional<Known> look_up(const base::BlobId& blob) const;
    runtime::Task<bool> stripe_fits(const Known* known, Pacer* pacer, std::uint64_t bytes_per_s);
    runtime::Task<Result<base::Buffer>> read(const objects::BlobPlace* blob, base::Slot slot,
                                             std::uint32_t stripe);

    const ReconcileContext* context_;
    base::Counter& compared_;
    base::Counter& contradictions_;
};

}  // namespace hamster::reconcile
