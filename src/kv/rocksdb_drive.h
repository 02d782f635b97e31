// RocksDB on a drive. Its files are reached through the open directory, so nothing is written to a
// path that was unmounted. Once the drive is guarded, each system call runs on the drive's threads
// and ends with IOFenced at its cut-off, and flushes and compactions have threads of their own.
// Private to the room.
#pragma once

#include <rocksdb/env.h>
#include <rocksdb/options.h>

#include <memory>

#include "runtime/drives.h"

namespace hamster::kv {

// With the guards of rocksdb_files.h. Null: `drive` is null, or no real one.
std::unique_ptr<rocksdb::Env> env_on_drive(std::shared_ptr<runtime::Drive> drive);

// For options that have such an `env`.
void tune_for_drive(rocksdb::Options* options);

// In the property bag of a table's FileOptions: it is read from the device, if the file system can
// do that. Such a file is for one thread.
inline constexpr const char* kPastPageCache = "hamster.past_page_cache";

}  // namespace hamster::kv
