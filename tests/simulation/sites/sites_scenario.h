// One run of two clusters, of which one replicates to the other or imports from it, from one seed.
#pragma once

#include "scenario.h"

namespace hamster::simulation {

RunResult run_sites_seed(Seed seed, bool verbose);

// Every point that a campaign should pass.
const std::set<std::string, std::less<>>& expected_sites_points();

}  // namespace hamster::simulation
