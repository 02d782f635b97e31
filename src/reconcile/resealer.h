// Finishes the rotation of a master key: seals the key of every body under the newest version, then
// drops the older versions that nothing needs. It changes only metadata, and the progress is in the
// metadata, so any node can go on. Control loop.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "base/metrics.h"
#include "keys/key_ring.h"
#include "reconcile/context.h"

namespace hamster::reconcile {

class Resealer {
  public:
    Resealer(const ReconcileContext* context, base::Metrics* metrics);

    // Through all bodies once, if a key has an older version.
    runtime::Task<void> round();

  private:
    // False: all older versions are needed and do not open here, so the bodies are not looked at.
    runtime::Task<bool> can_advance(proto::MasterKey key);
    runtime::Task<Result<void>> finish(std::string name);
    // As far as nothing needs them.
    runtime::Task<Result<void>> drop_old(std::string name);
    // For those whose keys are sealed under an older version. One that cannot be read stays so.
    [[nodiscard]] proto::Reseal order_for(const meta::View& view, const proto::MasterKey& key,
                                          const std::vector<meta::BlobEntry>& blobs) const;
    runtime::Task<Result<void>> reseal_partition(std::string name, std::uint16_t partition);
    runtime::Task<Result<void>> propose(proto::Command command);

    const ReconcileContext* context_;
    std::size_t seen_ = 0;  // rows since the last pause
    base::Counter& resealed_;
};

}  // namespace hamster::reconcile
