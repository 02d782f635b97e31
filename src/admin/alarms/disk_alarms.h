// Decides the alarms about single disks of a member that has several, and about its mirrors. Pure.
#pragma once

#include <string>

#include "admin/alarms/alarm.h"
#include "admin/ops/cluster_status.h"

namespace hamster::admin {

inline constexpr std::uint64_t kNearlyFullFreePercent = 15;

// Of a member that is up.
void raise_for_disks(const MemberStatus& member, Alarms* alarms);

// "n1/d3 has 1.0 GiB of 8.0 GiB free", of the fullest disk that takes shards. Empty: none is nearly
// full. The sums of the node do not tell that, if its disks differ in size.
std::string fullest_disk_text(const MemberStatus& member);

// The first disk or mirror that is not in order yet, though it has no alarm. Empty: there is none.
std::string unsettled_disk_text(const MemberStatus& member);

}  // namespace hamster::admin
