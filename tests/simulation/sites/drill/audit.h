// Holds the reports of the product (I24) and the second site (I25) against the model.
#pragma once

#include "sites/drill/reports.h"

namespace hamster::simulation::sites {

// While clients write and faults last: a status that says equal covers all that was acknowledged.
Task<void> watch_statuses(Drill* drill);

// The others while no client writes.

// Takes new pictures, and judges what has happened to the second site since the last ones.
Task<void> look(Drill* drill);
// They were made after the last look. One is false if the same difference is there before and
// after.
Task<void> judge_claims(Drill* drill, Claims claims);
// The first site has all that it has acknowledged.
void judge_acknowledged(Drill* drill);
Task<void> judge_read_only(Drill* drill, const Site* site);
// Brings the first site back to Drill::moment.
Task<void> judge_restore(Drill* drill);

}  // namespace hamster::simulation::sites
