// RocksDB takes a manifest that is cut short for one whose last write was torn: it opens an older
// state, and deletes the newer tables. So the name of an empty file says how much of the manifest
// was synced. The mark itself is not synced: it may say less, never more. Private to the room.
#pragma once

#include <rocksdb/file_system.h>

#include <cstdint>
#include <string>

namespace hamster::kv {

// `manifest`: its path. A mark that cannot be made is done without.
void mark_manifest(rocksdb::FileSystem* files, const std::string& manifest, std::uint64_t bytes);
// Before a manifest is begun: a start that failed may have used its name.
rocksdb::IOStatus unmark_manifest(rocksdb::FileSystem* files, const std::string& manifest);
// Corruption: it is shorter than its mark says.
rocksdb::IOStatus check_manifest(rocksdb::FileSystem* files, const std::string& manifest);

}  // namespace hamster::kv
