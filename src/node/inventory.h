// Recognizes an incomplete copy of a data directory, such as one from an archive that was cut
// short.
//
// A node alone with one disk has nothing to repair such a copy from. So it lists its files when it
// stops, and the start of a copy compares them with this list. The list lies both in meta/ and in
// shards/. A start needs both directories, and an archive can end within only one of them, so one
// list is always there. Control loop, with the lock of the data directory.
#pragma once

#include "runtime/world.h"

namespace hamster::node {

// Releases that open lower formats would change the files, and leave the list.
inline constexpr std::uint32_t kInventoryFromFormat = 20;

// After all stores are closed. A failure costs only the check.
runtime::Task<void> write_inventory(runtime::Disk* disk);
// Reason::kIncompleteCopy, unless `accepts_loss`: files that nothing can replace are missing or
// short. If only others are, the directory is marked as a copy: disk.birth may be among them.
runtime::Task<Result<void>> check_inventory(runtime::Disk* disk, bool accepts_loss);
// Before a file changes whose absence would refuse a start.
runtime::Task<void> remove_inventory(runtime::Disk* disk);

}  // namespace hamster::node
