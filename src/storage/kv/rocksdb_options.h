// Builds the rocksdb::Options with which every store is opened: caches, memtables, compaction and
// integrity checks. rocksdb_options.cc gives the reasons for the settings, and ADR 0056 says which
// faults of RocksDB they avoid. It is private to this module.
#pragma once

#include <rocksdb/options.h>

#include "kv/store.h"

namespace hamster::kv {

inline constexpr int kMaxWriteBuffers = 3;  // full memtables, at which a write waits for a flush
// From this many table files in level 0 on, RocksDB slows writes.
inline constexpr int kSlowingTables = 20;

// Returns the options for a store. `env` must outlive whatever is opened with them.
rocksdb::Options tuned(const Options& options, rocksdb::Env* env);

// Returns options for verifying a table file. With them, all of its index and filter are read from
// the disk.
rocksdb::Options tuned_to_verify(rocksdb::Env* env);

}  // namespace hamster::kv
