// Serializes a placement table (table.h), which maps each slot of each partition to a disk, so that
// it can be replicated through the Raft log. The encoding is canonical: equal tables have equal
// bytes. decode() validates its input fully. The functions are pure and thread-safe. The format is
// in docs/formats/layout.md.
#pragma once

#include <cstddef>
#include <string>

#include "base/bytes.h"
#include "placement/table.h"

namespace hamster::placement {

// What decode() takes at most, in bytes: kMaxWidth slots, each place with a node of its own up to
// the largest index.
inline constexpr std::size_t kMaxEncodedTable = std::size_t{1} << 20U;

// The table must be valid (see flaw_of()) and have at most kMaxNodes nodes.
std::string encode(const Table& table);
// kCorrupt: not what encode() writes. kUnsupported: a newer version.
Result<Table> decode(base::Bytes bytes);

}  // namespace hamster::placement
