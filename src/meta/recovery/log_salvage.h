// Takes a starting point (starting_points.h) of a lone voter as far as its damaged log can still be
// read. Such a node commits every entry that it has. Control loop, before the group is open.
#pragma once

#include <string>
#include <vector>

#include "meta/recovery/starting_points.h"

namespace hamster::meta {

struct Salvaged {
    StartingPoint origin;      // as it was, if the log adds nothing and is not complete
    bool is_complete = false;  // the damage has hit nothing that follows the rows
};

// Changes nothing. kPrecondition: the log shows that other nodes have come to vote.
runtime::Task<Result<Salvaged>> salvage_log(runtime::Disk* disk, std::string dir,
                                            GroupOptions options, StartingPoint origin);
// Brings `store`, which has the rows of `origin`, up to origin.at. Durable when it returns.
runtime::Task<Result<void>> apply_salvaged(runtime::World* control, std::string dir,
                                           GroupOptions options, StartingPoint origin,
                                           std::string store);

// For `recover` on a member that has given up its log (raft/lost_log.h) and has not caught up: what
// can be read there of the entries that follow `log`. `applied`: the store's last one.
runtime::Task<Result<std::vector<proto::Entry>>> entries_given_up(runtime::Disk* disk,
                                                                  std::string dir, raft::Log* log,
                                                                  raft::Tail applied);

}  // namespace hamster::meta
