// Puts all alarms that one node can know together, and says in one sentence how the cluster is. It
// never says that all is well while it does not see the whole cluster. Pure.
#pragma once

#include <string>
#include <vector>

#include "admin/alarms/alarm.h"
#include "admin/ops/cluster_status.h"
#include "admin/ops/status.h"

namespace hamster::admin {

// `self`: what the node of `here` says about itself right now, which counts in place of what the
// leader has heard. `own_notes`: as for raise_without_leader().
Assessment assess(const NodeStatus& here, MemberStatus self, const ClusterStatus& cluster,
                  const std::vector<std::string>& own_notes);

// The same from the answer of a release that has no alarms, as far as that answer goes.
Assessment assess_older_release(const Status& status);

// "WARNING: n3 is down"
std::string headline(const Alarm& alarm);

}  // namespace hamster::admin
