// Feeds the files of a log to a Replay (recovery.h), block by block where the device fails. It
// changes nothing. Private to the room.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "wal/files.h"

namespace hamster::wal {

struct WalkedFile {
    std::shared_ptr<LogFile> file;
    std::uint64_t end = 0;  // where its next group would go
    bool has_trailer = false;
};

// `epochs`: ascending. `file_bytes`: of files that do not say it. A file whose header is damaged is
// left out. The caller asks Replay::check_end().
runtime::Task<Result<std::vector<WalkedFile>>> walk_files(runtime::Disk* disk, std::string dir,
                                                          std::vector<std::uint64_t> epochs,
                                                          std::uint64_t file_bytes, Replay* replay);

}  // namespace hamster::wal
