// A wrapper around RocksDB's file system layer that adds integrity checks (see rocksdb_formats.h).
// A table file whose footer or metadata blocks are damaged is not opened, and manifests are written
// so that older releases can read them. A read that the device fails is reported as corruption, so
// that it is handled like any other damage. It is private to this module.
#pragma once

#include <rocksdb/env.h>

#include <memory>

namespace hamster::kv {

// Wraps the file system of `below`, or the default one if that is null.
std::unique_ptr<rocksdb::Env> guarded_env(rocksdb::Env* below);

// Whether the call failed because its drive was taken out of use, which says nothing about the
// files.
bool is_cut_off(const rocksdb::Status& status);

// Whether the status means lost data: corruption, or a missing file.
bool is_damage(const rocksdb::Status& status);

}  // namespace hamster::kv
