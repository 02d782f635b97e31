// What the nodes of --disks owe their clients and their operator. Each waits for a bounded time,
// and reports a violation if it is not met by then. The clients are stopped afterwards.
#pragma once

#include "disks/rack.h"
#include "disks/tenants.h"

namespace hamster::simulation::racks {

// Every node that has a good disk lists the keys, and one reads all objects.
void demand_reads(Rack& rack, Tenants& tenants);
void demand_writes(Rack& rack, Tenants& tenants);
// Disks that are known to be away hold up nothing: no request fails, or waits for them.
void demand_promptness(Rack& rack, Tenants& tenants);
// Once no disk that is to stay is ill: the changes end, and all redundancy is back.
void demand_whole(Rack& rack, Tenants& tenants);
// The status is true. With `tries`, what it or can-stop promises is put to the test.
void demand_truth(Rack& rack, Tenants& tenants, bool tries);

}  // namespace hamster::simulation::racks
