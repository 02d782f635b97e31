// check_ownership() for the disks of a node, any of which may be dead, unmounted or hanging.
#pragma once

#include <string>
#include <vector>

#include "node/disks/options.h"
#include "runtime/real/loops.h"

namespace hamster::cli {

// Answers where the disks are that have a label. If none has, all named paths are checked.
runtime::Task<Result<std::vector<std::string>>> check_owners(runtime::real::Loops* loops,
                                                             node::DiskOptions options,
                                                             bool is_for_development);

}  // namespace hamster::cli
