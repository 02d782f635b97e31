// Checks that this process runs as a suitable user for all disks of a node, by applying
// check_ownership() (cli/ownership.h) to each. Any disk may be dead, unmounted or hung, so those
// with a label are checked on their own threads, with a timeout. A disk that fails or hangs passes,
// because the node deals with it later.
#pragma once

#include <string>
#include <vector>

#include "node/disks/options.h"
#include "runtime/real/loops.h"

namespace hamster::cli {

// Returns the paths of the disks that have a label, the file by which a node knows its disks. If
// none has one, all named paths are checked.
runtime::Task<Result<std::vector<std::string>>> check_owners(runtime::real::Loops* loops,
                                                             node::DiskOptions options,
                                                             bool is_for_development);

}  // namespace hamster::cli
