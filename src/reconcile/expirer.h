// Carries out lifecycle rules: proposes the command Expire while something is due. The metadata
// decides what is due and what goes. Control loop.
#pragma once

#include "base/metrics.h"
#include "reconcile/context.h"

namespace hamster::reconcile {

jobs::Spec expiry_job(const ReconcileContext* context, base::Metrics* metrics);

}  // namespace hamster::reconcile
