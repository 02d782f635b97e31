// Reads the intact records of a write-ahead log that is too damaged for Wal::open(). Unlike a
// normal recovery it scans on after damage, so the records that the caller needs can be read if the
// damage lies before them. It changes nothing on disk.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "runtime/world.h"

namespace hamster::wal {

// Receives the sequence number and the payload of a record.
using VisitRecord = std::function<Result<void>(std::uint64_t, base::Bytes)>;

// Visits record `after` if it exists, and those that follow it, up to the next damage. Returns true
// if none that follows it is missing. `file_bytes` is the configured size of a log file
// (Options::file_bytes).
runtime::Task<Result<bool>> salvage(runtime::Disk* disk, std::string dir, std::uint64_t file_bytes,
                                    std::uint64_t after, VisitRecord visit);

}  // namespace hamster::wal
