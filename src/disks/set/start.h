// From the paths of a command line to locked disks with equal mirrors. Control loop.
#pragma once

#include "disks/set/parts.h"

namespace hamster::disks {

// Also for a set that has run, and has lost too many disks.
runtime::Task<Result<void>> start_set(SetParts* set);

}  // namespace hamster::disks
