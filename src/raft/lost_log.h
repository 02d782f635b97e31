// Gives up a damaged log. Its files are kept: what cannot be read today may be read tomorrow. `dir`
// holds the log and the vote, and the log is not open.
#pragma once

#include <string>
#include <string_view>

#include "runtime/world.h"

namespace hamster::raft {

inline constexpr std::string_view kDamagedLog = "damaged-log";

runtime::Task<Result<bool>> has_log_files(runtime::Disk* disk, std::string dir);
// The log becomes kDamagedLog, in the place of an earlier one.
runtime::Task<Result<void>> set_log_aside(runtime::Disk* disk, std::string dir);
// For a node whose entries other voters have: sets Vote::rejoin, and then the log aside. Without a
// vote it answers `damage`.
runtime::Task<Result<void>> give_up_log(runtime::Disk* disk, std::string dir, Error damage);

}  // namespace hamster::raft
