// One run of --disks: machines with several disks each, from one seed.
#pragma once

#include "scenario.h"

namespace hamster::simulation {

RunResult run_disks_seed(Seed seed, bool verbose);

const std::set<std::string, std::less<>>& expected_disks_points();

}  // namespace hamster::simulation
