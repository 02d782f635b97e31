// Rewrites the error of a failed start for the operator when the disk is the cause. The message
// names the disk failure first, and adds no recovery advice that would lose data if the cause was
// only a loose cable.
#pragma once

#include "base/result.h"
#include "runtime/world.h"

namespace hamster::node {

// Rewrites the errors of a full, read-only or failing disk, and returns others unchanged. Pure.
Error explain_disk_failure(Error error);
// Writes a file and removes it, to see whether the disk works. A full disk counts as working.
runtime::Task<Result<void>> make_trial_write(runtime::Disk* disk);
// Like explain_disk_failure(), but also tries a write, to recognize a failing disk behind what
// looks like one damaged file.
runtime::Task<Error> examine_failed_start(runtime::Disk* disk, Error error);

// Adds recovery advice to an error from opening the metadata, if it reports corruption.
Error explain_damaged_metadata(Error error);
// Whether the error comes from RocksDB, whose errors Disk::errors() does not count.
bool is_store_error(const Error& error);

}  // namespace hamster::node
