// The words for how two sites stand, as the CLI and the console show them. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "admin/ops/site/site_status.h"
#include "transfer/site/standing.h"

namespace hamster::admin {

// Without the id of this cluster, and what its remote says. `now_ms`: cluster time.
SiteStatus judge_sites(const transfer::SiteStanding& here, std::uint64_t now_ms);
// What the operator must know before this site is promoted.
std::vector<std::string> missing_at_promotion(const transfer::SiteStanding& here,
                                              std::uint64_t now_ms);

}  // namespace hamster::admin
