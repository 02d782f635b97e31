// Proposes the command CountUsage while it has something to do: after an upgrade, until the older
// data is counted, and after each hour in which a retention has ended. Control loop.
#pragma once

#include "reconcile/context.h"

namespace hamster::reconcile {

jobs::Spec usage_job(const ReconcileContext* context);

}  // namespace hamster::reconcile
