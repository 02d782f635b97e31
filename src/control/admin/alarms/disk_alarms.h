// The rules for alarms about the individual disks of a node that has several, and about its
// mirrors: the copies of its metadata that it keeps on these disks. The input is the member's entry
// in the cluster status. No I/O.
#pragma once

#include <string>

#include "admin/alarms/alarm.h"
#include "admin/ops/cluster_status.h"

namespace hamster::admin {

inline constexpr std::uint64_t kNearlyFullFreePercent = 15;

// `member` must be up.
void raise_for_disks(const MemberStatus& member, Alarms* alarms);

// Describes the fullest disk that accepts shards: "n1/d3 has 1.0 GiB of 8.0 GiB free". Returns ""
// if none is nearly full. The node's totals would hide this if its disks differ in size.
std::string fullest_disk_text(const MemberStatus& member);

// Describes the first disk or mirror that has no alarm but is not healthy yet, or returns "".
std::string unsettled_disk_text(const MemberStatus& member);

}  // namespace hamster::admin
