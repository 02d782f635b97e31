// Decides the alarms about one node from what it says about itself. What a node of an older release
// does not say raises nothing. Pure.
#pragma once

#include <string>

#include "admin/alarms/alarm.h"
#include "admin/ops/cluster_status.h"
#include "admin/ops/status.h"

namespace hamster::admin {

// Nothing for a node that is down: what it said last may be long past.
void raise_for_node(const MemberStatus& member, Alarms* alarms);

// MemberVitals::metadata_damage and MemberVitals::contradictions. At most one of them is not empty.
std::string metadata_damage_text(const Contradictions& met);
std::string contradictions_text(const Contradictions& met);

}  // namespace hamster::admin
