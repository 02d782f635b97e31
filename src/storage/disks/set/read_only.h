// Handles disks that can be read but accept no writes, as after `mount -o remount,ro` or an error
// of their file system. Such a disk is out of use for the `DiskSet`, but what is on it is still
// read, and its copy of the metadata is rescued at a start. It runs on the control loop. See
// docs/internals/disks.md#a-read-only-disk.
#pragma once

#include "disks/set/set_state.h"

namespace hamster::disks {

// As DiskSet::open_read_only().
runtime::Task<std::shared_ptr<runtime::Drive>> find_read_only(SetState* set, Entry entry);

// At a start, before the first record is written: copies each read-only mirror to a writable disk,
// which takes its role, and takes all read-only disks out of use. `may_accept`: the start goes on
// even with too few disks. It fails if the only current metadata finds no space.
runtime::Task<Result<void>> replace_read_only_mirrors(SetState* set, bool may_accept);

}  // namespace hamster::disks
