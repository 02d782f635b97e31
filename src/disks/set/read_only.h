// Disks that can be read but take no writes, as after `mount -o remount,ro` or an error of their
// file system. They have no role in the set, but what is on them is still used. Control loop.
// docs/internals/disks.md#a-read-only-disk
#pragma once

#include "disks/set/parts.h"

namespace hamster::disks {

// As DiskSet::open_read_only().
runtime::Task<std::shared_ptr<runtime::Drive>> find_read_only(SetParts* set, Entry entry);

// At a start, before the first record is written: copies each read-only mirror to a writable disk,
// which takes its role, and takes all read-only disks out of use. `may_accept`: the start goes on
// even with too few disks. It fails if the only current metadata finds no space.
runtime::Task<Result<void>> replace_read_only_mirrors(SetParts* set, bool may_accept);

}  // namespace hamster::disks
