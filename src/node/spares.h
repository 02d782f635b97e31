// Second copies, in spare/, of the small files that say who a node is: one bad sector must not cost
// the node. cluster.secret and cluster.epoch have stricter rules, and their readers keep their
// spares. Control loop, with the lock of the data directory.
#pragma once

#include <string>
#include <string_view>

#include "runtime/world.h"

namespace hamster::node {

// Copies the files that have changed and are whole. What fails is left to the next call.
runtime::Task<void> refresh_spares(runtime::Disk* disk);
// Before a change of the file that its copy must never undo.
runtime::Task<Result<void>> drop_spare(runtime::Disk* disk, std::string name);
// Replaces the files that are unreadable or cut short, and keeps them as NAME.damaged. One that is
// missing or has other bytes may be an operator's doing, and is left to its reader.
runtime::Task<Result<void>> restore_from_spares(runtime::Disk* disk);
// The name of a file's replacement before it is in place.
std::string restored_name(std::string_view name);

}  // namespace hamster::node
