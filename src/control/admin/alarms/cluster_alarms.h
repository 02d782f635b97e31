// The rules for alarms about the cluster as a whole, which no node can derive from its own state:
// which members are down or lag behind, how many failures the objects still survive, and problems
// that are recorded in the metadata. The input is the status as the Raft leader sees it
// (ops/cluster_status.h). Used by admin/alarms/alarm_monitor.h and assessment.h. No I/O.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "admin/alarms/alarm.h"
#include "admin/ops/cluster_status.h"
#include "admin/ops/status.h"

namespace hamster::admin {

// MemberStatus::not_serving during an orderly stop.
inline constexpr std::string_view kIsStopping = "it is stopping";

// Does not raise the alarms about single members; raise_for_node() does.
void raise_for_cluster(const LeaderView& cluster, Alarms* alarms);

// Describes the first member or connection between members that has no alarm yet but is not known
// to be healthy. Returns "" if there is none. Whether the member `self` is ready is left to the
// caller.
std::string first_unhealthy_text(const LeaderView& cluster, const std::string& self);

// Returns why objects may be at risk although no alarm says so: the leader has no durability counts
// (how much data survives how many failures), a node has not verified its shards, or some objects
// are unreadable in the worst case of a move of shards. Returns "" otherwise.
std::string why_risk_is_unknown(const LeaderView& cluster);

// Returns the kinds of alarms that cannot be raised now, because the leader has no durability
// counts.
std::vector<AlarmId> uncounted_alarms(const LeaderView& cluster);

// While the leader has no durability counts, raises again those of the active alarms
// `active_alarms` that depend on the counts, so that they do not end.
void keep_while_uncounted(const LeaderView& cluster, const std::vector<Alarm>& active_alarms,
                          Alarms* alarms);

// Raises the alarms that any node can derive from its metadata: about object locks, held buckets
// (in which deletes are blocked since the metadata was rolled back), quotas, overdue writes, the
// consumers of the change feed, and the metadata backup.
void raise_for_metadata(const NodeStatus& here, Alarms* alarms);

// Raises the alarms of the node `self` when no leader has responded to it, for the reason `why`.
// `notes` are the operator mistakes that the node has detected itself. While the node is ready or
// starting, a missing leader is no alarm.
void raise_without_leader(const MemberStatus& self, const std::string& why,
                          const std::vector<std::string>& notes, Alarms* alarms);

// Whether the disks in use are enough for the shards of every live object. The layout then waits
// at most for the old shards of converted or deleted objects to be collected.
bool stored_objects_fit(const LeaderView& cluster);

// Whether one of LeaderView::notes is an alarm, and so need not be shown as a note.
bool is_alarm_note(std::string_view note);

}  // namespace hamster::admin
