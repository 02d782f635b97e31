// The rules for alarms about a pair of sites: the first site takes writes, and the second is its
// read-only replica. Each site raises them from the last report that it received from the other, so
// the operators of both learn that a failover (promotion of the second site) would lack something.
// No I/O.
#pragma once

#include "admin/alarms/alarm.h"
#include "admin/ops/site/site_status.h"

namespace hamster::admin {

void raise_for_site(const SiteStatus& site, Alarms* alarms);

}  // namespace hamster::admin
