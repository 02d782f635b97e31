// Sets a damaged Raft log aside, so that the node can start with an empty one and fetch the entries
// from the other voters. The files are renamed and not deleted, because a read error may be
// transient. In all functions, `dir` is the directory that holds the log and the vote, and the log
// must not be open.
#pragma once

#include <string>
#include <string_view>

#include "runtime/world.h"

namespace hamster::raft {

inline constexpr std::string_view kDamagedLog = "damaged-log";

runtime::Task<Result<bool>> has_log_files(runtime::Disk* disk, std::string dir);
// Renames the log's directory to kDamagedLog, replacing an earlier one.
runtime::Task<Result<void>> set_log_aside(runtime::Disk* disk, std::string dir);
// For a node whose entries other voters have: persists Vote::rejoin, so that the node does not vote
// before it has caught up, and then sets the log aside. If there is no vote file, it returns
// `damage`.
runtime::Task<Result<void>> give_up_log(runtime::Disk* disk, std::string dir, Error damage);

}  // namespace hamster::raft
