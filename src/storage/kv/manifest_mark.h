// Detects a truncated RocksDB MANIFEST file. RocksDB mistakes truncation for a torn last write: it
// opens an older state, and deletes the newer tables. So an empty marker file beside the manifest
// records in its name how many bytes were synced. The marker itself is not synced, so it may state
// too few bytes, but never too many. It is private to this module.
#pragma once

#include <rocksdb/file_system.h>

#include <cstdint>
#include <string>

namespace hamster::kv {

// Records that `bytes` of the manifest at this path are synced. A failure is ignored.
void mark_manifest(rocksdb::FileSystem* files, const std::string& manifest, std::uint64_t bytes);
// Removes the marker before a manifest is created, since a failed start may have used the same
// name.
rocksdb::IOStatus unmark_manifest(rocksdb::FileSystem* files, const std::string& manifest);
// Returns Corruption if the manifest is shorter than its marker says.
rocksdb::IOStatus check_manifest(rocksdb::FileSystem* files, const std::string& manifest);

}  // namespace hamster::kv
