// Store::pin_tables() on RocksDB. Private to the room.
#pragma once

#include <rocksdb/db.h>

#include "kv/tables.h"

namespace hamster::kv {

rocksdb::Status pin_tables_of(rocksdb::DB* db, TableSet* out);

}  // namespace hamster::kv
