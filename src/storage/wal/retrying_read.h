// Reads that retry, and that distinguish damage from other failures. If the device fails a read
// three times in a row, the error is kCorrupt, so callers handle a bad sector like a wrong
// checksum. A file that cannot be opened is not reported as corrupt, because the cause may be a
// lack of descriptors or permissions. The log, the Raft vote and the metadata mirrors are read this
// way.
#pragma once

#include <cstdint>
#include <string>

#include "runtime/world.h"

namespace hamster::wal {

// As File::read().
runtime::Task<Result<std::size_t>> read_with_retries(runtime::File* file, std::uint64_t offset,
                                                     base::MutableBytes out);
// As runtime::read_file(). A file of more than `limit` bytes is kCorrupt too.
runtime::Task<Result<std::string>> read_file_with_retries(runtime::Disk* disk, std::string path,
                                                          std::size_t limit);

}  // namespace hamster::wal
