// The lines of `hamster status` that say what survives how many more failures. Pure.
#pragma once

#include <string>

#include "admin/ops/cluster_status.h"

namespace hamster::cli {

// Empty for a lone node that can read everything: its note says all there is to say.
std::string durability_text(const admin::LeaderView& cluster);

}  // namespace hamster::cli
