// Carries out lifecycle rules: proposes the command Expire while something is due. The metadata
// decides what is due and what goes. Control loop.
#pragma once

#include "base/metrics.h"
#include "reconcile/context.h"
#include "runtime/sync.h"

namespace hamster::reconcile {

class Expirer {
  public:
    Expirer(const ReconcileContext* context, base::Metrics* metrics);

    // Until nothing is due any more. Half of the time belongs to clients.
    runtime::Task<void> round();

  private:
    // Whether something is due, and this node ends it. Two may for a moment, which does no harm.
    [[nodiscard]] Result<bool> has_work() const;
    // False: nothing is due.
    runtime::Task<Result<bool>> expire_some();

    const ReconcileContext* context_;
    runtime::Semaphore one_round_{1};
    base::Counter& ended_;
};

}  // namespace hamster::reconcile
