// A drill: rounds of work and faults in which features meet. Each ends with both sites equal.
#pragma once

#include <set>
#include <string>

#include "sites/outages.h"

namespace hamster::simulation::sites {

Task<void> run_drill(Stage* stage, Outages* outages);

std::set<std::string, std::less<>> expected_drill_points();

}  // namespace hamster::simulation::sites
