// Registers the `hamster_site_*` gauges, which describe the replication from a first site, which
// takes writes, to its read-only second site: role, readiness, lag and pending versions. They
// derive from the replicated metadata, so all nodes of a site report the same values.
#pragma once

#include "admin/ops/site/site_status.h"
#include "base/metrics.h"

namespace hamster::admin {

// Registers the gauges. `site` outlives every snapshot of the metrics.
void register_site_gauges(base::Metrics* metrics, const SiteStatus* site);

}  // namespace hamster::admin
