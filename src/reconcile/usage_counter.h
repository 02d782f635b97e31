// Proposes the command CountUsage while it has something to do: after an upgrade, until the older
// data is counted, and after each hour in which a retention has ended. Control loop.
#pragma once

#include "reconcile/context.h"

namespace hamster::reconcile {

// Until the node stops. Half of the time belongs to clients.
runtime::Task<void> keep_usage_counted(const ReconcileContext* context);

}  // namespace hamster::reconcile
