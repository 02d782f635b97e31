// Finds the stored versions that are at risk or lost, for `hamster objects`. It reads a page of
// versions from the metadata and asks the nodes which of their shards they have. It changes
// nothing. Control loop; rows and indexes are read on the pool, because there may be millions.
#pragma once

#include <cstdint>

#include "reconcile/context.h"
#include "reconcile/losses/risk.h"

namespace hamster::reconcile {

class RiskSurvey {
  public:
    explicit RiskSurvey(const ReconcileContext* context) : context_(context) {}

    // Looks at the next versions behind `after` (an empty one: from the first bucket on), as many
    // as fit into bounded time and memory. kCorrupt: a row cannot be read.
    runtime::Task<Result<RiskPage>> next_page(VersionPlace after);
    // As LostBytes::risks_of().
    runtime::Task<Result<std::vector<Risk>>> risks_of(std::vector<VersionPlace> places);

  private:
    // Confirmed if there is a leader.
    runtime::Task<meta::View> newest_view();

    const ReconcileContext* context_;
    runtime::Time unconfirmed_until_{INT64_MIN / 2};  // of newest_view()
};

}  // namespace hamster::reconcile
