// Finds the alarms for the sender of alerts: those that `hamster status` shows on this node, and
// which others cannot be known there at the moment. Call these functions on the control event loop,
// after Cluster::open().
#pragma once

#include <map>
#include <string>

#include "admin/alerts/policy.h"
#include "base/ids.h"
#include "proto/cluster.pb.h"
#include "runtime/task.h"

namespace hamster::admin {

struct Backend;

// Whether the node knows a leader, and its own metadata is current and intact. It never blocks.
bool expects_cluster_view(const Backend& node);

// Asks the leader and reads the metadata, so it can take any time.
runtime::Task<AlarmObservation> observe_alarms(Backend* node);
// Returns only what the node knows of itself already. It never blocks.
AlarmObservation observe_own_alarms(const Backend& node);
// Adds the alarms about other members, for an observation without a view of the cluster.
void add_alarms_of_members(const Backend& node,
                           const std::map<base::NodeId, proto::Health>& reports,
                           AlarmObservation* observation);
// For a store that runs from a copy. Its alarms are not those of the original, which has the same
// destinations, so it only says that it is a copy.
AlarmObservation as_observed_by_copy(AlarmObservation observation);

// Returns the alarm about a node that does not get as far as evaluating its own.
Alarm not_ready_alarm(const std::string& node, const std::string& why);

}  // namespace hamster::admin
