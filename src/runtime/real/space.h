// The size and the free space of file systems. Any thread.
#pragma once

#include <cstdint>

#include "base/result.h"
#include "runtime/world.h"

namespace hamster::runtime::real {

// Of the file system that holds the open file or directory. It may block.
Result<DiskSpace> space_of(int fd);

// As DiskQuota::allows(), in the open directory. It blocks.
bool quota_allows(int directory, std::uint64_t bytes);

// For tests: from now on, a file system that is larger counts as having this size, and at most so
// much of it as free. So alarms and reserves do not depend on how full the disk of a developer is.
void limit_disk_sizes(std::uint64_t bytes);

}  // namespace hamster::runtime::real
