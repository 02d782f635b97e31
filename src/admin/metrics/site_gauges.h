// The metrics of a pair of sites. All nodes of a site tell the same.
#pragma once

#include "admin/ops/site/site_status.h"
#include "base/metrics.h"

namespace hamster::admin {

// Registers the gauges. `site` outlives every snapshot of the metrics.
void show_site(base::Metrics* metrics, const SiteStatus* site);

}  // namespace hamster::admin
