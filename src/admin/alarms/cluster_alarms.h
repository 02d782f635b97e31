// Decides the alarms that no node can see by looking at itself: who is down or behind, what the
// objects survive, and what the metadata says about the whole cluster. Pure.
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

// Without the alarms that raise_for_node() decides for each member.
void raise_for_cluster(const LeaderView& cluster, Alarms* alarms);

// The first member or link that is not known to be in order, though it has no alarm yet. Empty:
// there is none. Whether the member `self` is ready is left to the caller.
std::string what_is_unsettled(const LeaderView& cluster, const std::string& self);

// Why objects may be in danger though no alarm says so: the leader has no counts, a node doubts
// its shards, or some are unreadable in the worst case of a move. Empty otherwise.
std::string why_risk_is_unknown(const LeaderView& cluster);

// While the leader has no counts, raises those of `standing` again that follow from counts.
void keep_while_uncounted(const LeaderView& cluster, const std::vector<Alarm>& standing,
                          Alarms* alarms);

// What every node reads in its metadata: locks, held buckets, quotas, targets, the backup.
void raise_for_metadata(const NodeStatus& here, Alarms* alarms);

// For the node `self`, which no leader has answered, and `why`. `notes`: the mistakes that it has
// noticed itself. As long as it is ready or starts, a missing leader is no alarm.
void raise_without_leader(const MemberStatus& self, const std::string& why,
                          const std::vector<std::string>& notes, Alarms* alarms);

// Whether one of LeaderView::notes is an alarm, and so need not be shown as a note.
bool is_alarm_note(std::string_view note);

}  // namespace hamster::admin
