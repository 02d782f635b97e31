// Formats the durability table of `hamster status`: how much of the stored data would survive the
// loss of no, one, or more further disks, nodes, hosts or zones, and how much cannot be read now.
// Pure.
#pragma once

#include <string>

#include "admin/ops/cluster_status.h"

namespace hamster::cli {

// Empty for a single node with one disk that can read everything.
std::string durability_text(const admin::LeaderView& cluster);

}  // namespace hamster::cli
