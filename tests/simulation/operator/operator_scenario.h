// One run of --operator: latent damage, a clock that is wrong once, and two more faults, on one
// machine, in a cluster or with two sites. Then an operator runs `hamster repair`.
#pragma once

#include "scenario.h"

namespace hamster::simulation {

RunResult run_operator_seed(Seed seed, bool verbose);

const std::set<std::string, std::less<>>& expected_operator_points();

}  // namespace hamster::simulation
