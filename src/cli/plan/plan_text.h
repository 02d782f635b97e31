// A plan for people, and for programs. Hosts count from 1. Pure.
#pragma once

#include <string>

#include "cli/plan/disk_plan.h"

namespace hamster::cli::planning {

// `is_decimal`: TB instead of TiB.
std::string plan_text(const DiskPlan& plan, bool is_decimal);
std::string plan_json(const DiskPlan& plan);

}  // namespace hamster::cli::planning
