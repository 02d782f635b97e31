// RocksDB's way to its files, with the two guards of rocksdb_formats.h: a table whose end is
// damaged is not opened, and manifests are written so that older releases read them. A read that
// the device fails is reported as damage. Private to the room.
#pragma once

#include <rocksdb/env.h>

#include <memory>

namespace hamster::kv {

// On the files of `below`; null: the system's.
std::unique_ptr<rocksdb::Env> guarded_env(rocksdb::Env* below);

// The call failed because its drive was cut off, which says nothing about the files.
bool is_cut_off(const rocksdb::Status& status);

// A table that is not there is as lost as one that does not verify.
bool is_damage(const rocksdb::Status& status);

}  // namespace hamster::kv
