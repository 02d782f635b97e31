// Implements Store::pin_tables() for RocksDB. It captures a consistent pair of the manifest and the
// list of table (SST) files, and keeps those files from being deleted while `out` lives, so that
// they can be copied while the store runs. It blocks, and retries if a flush or a compaction
// changes the files meanwhile. It is private to this module.
#pragma once

#include <rocksdb/db.h>

#include "kv/tables.h"

namespace hamster::kv {

rocksdb::Status pin_tables_of(rocksdb::DB* db, TableSet* out);

}  // namespace hamster::kv
