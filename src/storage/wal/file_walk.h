// Reads the files of a write-ahead log in order, and feeds their bytes to a `Replay` (recovery.h),
// which decides what the log contains. Where a read fails it continues block by block, so that only
// the unreadable blocks are missing. It changes nothing on disk. Opening and salvaging a log both
// use it; it is private to this module.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "wal/files.h"

namespace hamster::wal {

struct WalkedFile {
    std::shared_ptr<LogFile> file;
    std::uint64_t end = 0;     // where its next group (the records of one durable write) would go
    bool has_trailer = false;  // it ends with the block that says that the next file exists
};

// `file_numbers` are the numbers of the files, ascending. `file_bytes` is the size of files whose
// header does not state one. A file whose header is damaged is left out. The caller must call
// Replay::check_end() afterwards.
runtime::Task<Result<std::vector<WalkedFile>>> walk_files(runtime::Disk* disk, std::string dir,
                                                          std::vector<std::uint64_t> file_numbers,
                                                          std::uint64_t file_bytes, Replay* replay);

}  // namespace hamster::wal
