// Replaces the unreadable Raft vote file (term and vote) of a node that is the only voter. That is
// safe, because such a node has promised nothing to any other. It only must not use a term twice,
// so the new term lies far beyond the last one that is known. Runs on the control loop (the node's
// Raft thread), before the metadata group is open. A `World` is the clock, disk, network and random
// source.
#pragma once

#include <string>

#include "meta/group.h"

namespace hamster::meta {

// Does nothing unless the vote is damaged. Fails with kCorrupt if it is, and others may vote.
runtime::Task<Result<void>> renew_lone_vote(runtime::World* control, std::string dir,
                                            GroupOptions options);

}  // namespace hamster::meta
