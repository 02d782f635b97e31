// Reads that retry, and that distinguish damage from other failures. If the device fails a read
// three times in a row, the error is kCorrupt, so callers handle a bad sector like a wrong
// checksum. A file that cannot be opened is not reported as corrupt, because the cause may be a
// lack of descriptors or permissions. The log, the Raft vote and the copies of the metadata on a
// node's other disks (mirrors) are read this way.
#pragma once

#include <cstdint>
#include <string>

#include "runtime/world.h"

namespace hamster::wal {

// Reads into `out`, and returns the number of bytes, which is smaller only at the end of the file.
runtime::Task<Result<std::size_t>> read_with_retries(runtime::File* file, std::uint64_t offset,
                                                     base::MutableBytes out);
// Reads a whole file. One of more than `limit` bytes also fails with kCorrupt.
runtime::Task<Result<std::string>> read_file_with_retries(runtime::Disk* disk, std::string path,
                                                          std::size_t limit);

}  // namespace hamster::wal
