// Texts about an upgrade: which nodes run which release, and what the level waits for. Pure.
#pragma once

#include <string>

#include "admin/ops/members.h"

namespace hamster::cli {

// Lines for the time of an upgrade; empty when all nodes are through with it. `level` and
// `next_level` are fields of `answer`.
std::string level_text(const admin::Releases& upgrade);
// "0.1.0 on n2, n3; 0.2.0 on n1"; empty when all run the same one.
std::string releases_text(const admin::Releases& upgrade);

}  // namespace hamster::cli
