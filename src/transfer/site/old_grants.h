// A user or role that arrives from the first site gets nothing that policies of this site gave to
// an earlier one of its name (docs/adr/0107). Pure.
#pragma once

#include <vector>

#include "transfer/site/description_steps.h"
#include "transfer/site/goal.h"

namespace hamster::transfer {

// Takes such grants out of the goal, and answers the steps that end them. These come before all
// others. Each belongs to the item of the newcomer, which therefore stays away if the step fails.
std::vector<DescriptionStep> end_grants_of_namesakes(Goal* goal);

}  // namespace hamster::transfer
