// A new vote for a node that votes alone and cannot read its own. It has promised nobody anything,
// and only must not use a term twice. Control loop, before the group is open.
#pragma once

#include <string>

#include "meta/group.h"

namespace hamster::meta {

// Does nothing unless the vote is damaged. kCorrupt: it is, and others may vote.
runtime::Task<Result<void>> renew_lone_vote(runtime::World* control, std::string dir,
                                            GroupOptions options);

}  // namespace hamster::meta
