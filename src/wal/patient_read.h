// Reads that tell damage from other failures. What the device fails to read several times in a row
// is kCorrupt, like wrong bytes. A file that cannot be opened is not: that may be for want of
// descriptors or rights.
#pragma once

#include <cstdint>
#include <string>

#include "runtime/world.h"

namespace hamster::wal {

// As File::read().
runtime::Task<Result<std::size_t>> read_patiently(runtime::File* file, std::uint64_t offset,
                                                  base::MutableBytes out);
// As runtime::read_file(). A file of more than `limit` bytes is kCorrupt too.
runtime::Task<Result<std::string>> read_file_patiently(runtime::Disk* disk, std::string path,
                                                       std::size_t limit);

}  // namespace hamster::wal
