// Handles disks that can be read but accept no writes, as after `mount -o remount,ro` or an error
// of their file system. Such a disk is out of use for the `DiskSet`, but what is on it is still
// read, and its copy of the metadata is rescued at a start. It runs on the control event loop. See
// docs/internals/disks.md#a-read-only-disk.
#pragma once

#include "disks/set/set_state.h"

namespace hamster::disks {

// Tries to write a temporary file. No other process may have the disk in use.
runtime::Task<bool> refuses_writes(runtime::Drive* drive);

// Returns a new, unlocked drive (I/O handle) for a disk that is out of use, if its label is
// readable and it refuses writes. Returns null otherwise.
runtime::Task<std::shared_ptr<runtime::Drive>> find_read_only(SetState* set, Entry entry);

// Call it at a start, before the first set record (the node's list of disks) is written. It copies
// each read-only mirror of the Raft log and the checkpoints to a writable disk, which takes its
// role, and takes all read-only disks out of use. With `may_accept` the start goes on even with too
// few disks. It fails if there is no space for the only current metadata.
runtime::Task<Result<void>> replace_read_only_mirrors(SetState* set, bool may_accept);

}  // namespace hamster::disks
