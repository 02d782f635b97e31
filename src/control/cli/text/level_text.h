// Formats the state of a rolling upgrade for a terminal: which nodes run which release, and what
// keeps the cluster from raising its format level. The format level says what all nodes can read;
// once it has risen, no node can go back to an older release. Pure.
#pragma once

#include <string>

#include "admin/ops/members.h"

namespace hamster::cli {

// Returns the lines about a pending rise of the format level, or an empty string if none is
// pending.
std::string level_text(const admin::Releases& upgrade);
// "0.1.0 on n2, n3; 0.2.0 on n1"; empty when all run the same one.
std::string releases_text(const admin::Releases& upgrade);

}  // namespace hamster::cli
