// Makes directories part of a node: the disks of a new node, an added disk, a disk that returns,
// and the fast directory (the optional SSD directory for the metadata store). It refuses a new disk
// that holds other data, is not mounted, overlaps with another disk or, unless allowed, shares its
// device (the hardware below it). `DiskSet` calls it on the control event loop, one call at a time.
#pragma once

#include "disks/set/set_state.h"

namespace hamster::disks {

// Returns a random file identity (creation time and inode number) that no real file has.
proto::FileBirth new_birth(runtime::Random* random);

// Refuses a directory that is empty, missing or half-made (by an interrupted first start) while its
// disk is not mounted.
Result<void> check_not_unmounted(const SetOptions& options, const ScannedPath& scanned);

// Writes a label file, which identifies a disk, into each directory of a new node. It writes
// nothing unless all are suitable.
runtime::Task<Result<void>> create_set(SetState* set, std::vector<ScannedPath> scanned_paths);
// Whether the directory is empty, or with `may_create` is missing.
bool is_vacant(const ScannedPath& scanned, bool may_create);
// Refuses a directory that is to become a disk, if its file system is unfit. `drive` may be null.
runtime::Task<Result<void>> check_file_system(SetState* set, std::shared_ptr<runtime::Drive> drive);
// Checks whether add_disk() would take a directory that the set record (the node's list of disks)
// does not list. It changes nothing.
runtime::Task<Result<void>> check_new_disk(SetState* set, NewDisk disk, ScannedPath scanned);
// Implements DiskSet::add(), and returns the disk's key, the random id in its label.
runtime::Task<Result<std::string>> add_disk(SetState* set, NewDisk disk);
// Puts a disk that the set record lists, but that is out of use, back into use.
runtime::Task<Result<void>> reattach(SetState* set, ScannedPath scanned, Entry entry);
// Opens the fast directory. An error says why the node runs without it.
runtime::Task<Result<void>> attach_fast_dir(SetState* set);

}  // namespace hamster::disks
