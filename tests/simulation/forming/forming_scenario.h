// One run of identical nodes that form a cluster by themselves, from one seed.
#pragma once

#include "scenario.h"

namespace hamster::simulation {

RunResult run_forming_seed(Seed seed, bool verbose);

// Every point that a campaign should pass.
const std::set<std::string, std::less<>>& expected_forming_points();

}  // namespace hamster::simulation
