// Decides the alarms about a pair of sites. Each site raises them from what it has last heard, so
// the operators of both learn that a promotion would lack something. Pure.
#pragma once

#include "admin/alarms/alarm.h"
#include "admin/ops/site/site_status.h"

namespace hamster::admin {

void raise_for_site(const SiteStatus& site, Alarms* alarms);

}  // namespace hamster::admin
