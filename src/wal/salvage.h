// Reads what is left of a log that does not open. It changes nothing.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "runtime/world.h"

namespace hamster::wal {

using VisitRecord = std::function<Result<void>(std::uint64_t, base::Bytes)>;

// Visits record `after` if it is there, and those that follow it, up to the next damage. True: none
// that follows it is missing, all damage lies before them. `file_bytes`: as in Options.
runtime::Task<Result<bool>> salvage(runtime::Disk* disk, std::string dir, std::uint64_t file_bytes,
                                    std::uint64_t after, VisitRecord visit);

}  // namespace hamster::wal
