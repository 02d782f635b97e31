// Whether the shards of a blob fit together. Each slice verifies by itself, but a node whose memory
// or processor errs can compute wrong bytes and seal them. So now and then one stripe of a blob is
// fetched from all of its nodes, and its parity is computed again. The node of the first slot does
// it. Control loop.
#pragma once

#include <cstdint>
#include <optional>

#include "base/metrics.h"
#include "reconcile/context.h"
#include "reconcile/pacer.h"
#include "reconcile/repairer.h"

namespace hamster::reconcile {

class ParityCheck {
  public:
    ParityCheck(const ReconcileContext* context, Repairer* repairer, base::Metrics* metrics);

    // Each blob has its turn once in `count` turns. `before`: when this node was here last.
    struct Turns {
        std::uint64_t before = 0;
        std::uint64_t now = 0;
        std::uint64_t count = 0;
    };
    // Whether its turn has come since then, and it is for this node to look at it.
    [[nodiscard]] bool is_due(const shards::ShardId& shard, const Turns& turns) const;
    // False: the slices contradict each other. What cannot be fetched now is no contradiction.
    runtime::Task<bool> fits(base::BlobId blob, Pacer* pacer, std::uint64_t bytes_per_s);

  private:
    struct Known {
        proto::Blob row;
        objects::BlobPlace place;
    };
    // Nullopt: there is nothing to compare now.
    [[nodiscard]] std::optional<Known> look_up(const base::BlobId& blob) const;
    runtime::Task<Result<base::Buffer>> read(const objects::BlobPlace* blob, base::Slot slot,
                                             std::uint32_t stripe);

    const ReconcileContext* context_;
    Repairer* repairer_;
    base::Counter& compared_;
    base::Counter& contradictions_;
};

}  // namespace hamster::reconcile
