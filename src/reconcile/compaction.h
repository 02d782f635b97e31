// Has the shard store rewrite the segments that have become sparse. Control loop.
#pragma once

#include "base/metrics.h"
#include "reconcile/context.h"

namespace hamster::reconcile {

jobs::Spec compaction_job(const DiskContext* context, base::Metrics* metrics);

}  // namespace hamster::reconcile
