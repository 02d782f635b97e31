// One round of faults of --disks. It begins and ends with all disks well and all redundancy there.
#pragma once

#include "disks/rack.h"
#include "disks/tenants.h"

namespace hamster::simulation::racks {

void play_round(Rack& rack, Tenants& tenants, const Round& round);

}  // namespace hamster::simulation::racks
