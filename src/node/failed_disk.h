// What a start says when it fails because of the disk: that first, and no advice that loses data if
// it was only a cable.
#pragma once

#include "base/result.h"
#include "runtime/world.h"

namespace hamster::node {

// Other errors stay as they are. Pure.
Error name_failed_disk(Error error);
// The same, and also for what looks like damage of one file on a disk that takes no write.
runtime::Task<Error> examine_failed_start(runtime::Disk* disk, Error error);

// Adds the advice to an error from opening the metadata, if that is damaged.
Error name_damaged_metadata(Error error);
// Whether it comes from RocksDB, whose errors Disk::errors() does not count.
bool is_store_error(const Error& error);

}  // namespace hamster::node
