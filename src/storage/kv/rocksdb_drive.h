// A rocksdb::Env that does RocksDB's file I/O through a runtime::Drive (an open data directory with
// its own I/O threads), so that a hanging or unmounted disk cannot block the node. Files are
// reached through the drive's open directory, so nothing is written to a bare mount point. Once the
// drive is guarded (has a hang timeout), each system call runs on the drive's own threads, and
// fails with IOFenced when the drive is cut off (taken out of use). Flushes and compactions
// have their own threads too. A call that lacks a descriptor waits for one, because RocksDB would
// take its error for a failure of the disk. It is private to this module.
#pragma once

#include <rocksdb/env.h>
#include <rocksdb/options.h>

#include <memory>

#include "runtime/drives.h"

namespace hamster::kv {

// The result includes the checks of rocksdb_files.h. It is null if `drive` is null or simulated.
std::unique_ptr<rocksdb::Env> env_on_drive(std::shared_ptr<runtime::Drive> drive);

// Completes options whose `env` comes from env_on_drive().
void tune_for_drive(rocksdb::Options* options);

// Put this key into the property bag of a table's FileOptions to bypass the page cache (O_DIRECT),
// if the file system allows it. Only one thread may use such a file.
inline constexpr const char* kBypassPageCache = "hamster.past_page_cache";

}  // namespace hamster::kv
