// What encryption promises: who has the disks reads nothing, and old master keys go.
#pragma once

#include <string>

#include "clusters/bodies.h"
#include "clusters/world.h"

namespace hamster::simulation {

// Whether a master key has versions that are to go.
bool is_rotating(SimCluster& cluster);
// Empty: all that is encrypted is so. Else what is not.
std::string flaw_of_encryption(SimCluster& cluster, const Bodies& bodies);

}  // namespace hamster::simulation
