// The only code that parses RocksDB's file formats itself, to work around two problems (ADR 0056).
// RocksDB uses parts of a table (SST) file before it has verified them, so they are checked here
// first. And RocksDB 9 can write manifests that older versions cannot read, so those are patched.
// The functions are pure, and private to this module.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace hamster::kv {

inline constexpr std::uint32_t kTableFormat = 5;  // the last one that release 0.12.0 reads

// Whether this is one block of a table, with its checksum at the end.
bool is_table_block(std::string_view bytes);

// Reads a range of a table file. It returns fewer bytes if the read fails.
using ReadTable = std::function<std::string(std::uint64_t offset, std::uint64_t bytes)>;

// Checks the parts of a table that RocksDB uses before it has verified them: the footer, the blocks
// that it points to, and the properties. Returns the name of the damaged part, or "".
std::string_view damaged_end_of_table(std::uint64_t table_bytes, const ReadTable& read);

// A table that begins inside an erased range may have a first key of a type that only RocksDB 9
// knows. This gives such keys the type of an erased range, which sorts the same among our rows.
// `records` will lie at `offset` of a manifest. What it does not understand stays as it is.
void make_manifest_portable(std::uint64_t offset, std::string* records);

}  // namespace hamster::kv
