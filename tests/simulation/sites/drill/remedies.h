// In calm, the operator does what the reports say, until all of them say equal.
#pragma once

#include "sites/drill/drill.h"

namespace hamster::simulation::sites {

// Each report on the way is judged. It is a violation if they never get there.
Task<void> make_equal(Drill* drill);

}  // namespace hamster::simulation::sites
