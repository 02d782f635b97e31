// A node with several disks can lose its store and keep its log. It makes the store anew from its
// own checkpoint also when others vote, because they may have lost theirs as well. Control loop.
#pragma once

#include <string>

#include "meta/group.h"

namespace hamster::meta {

// False: the log does not go on from any checkpoint, or is damaged.
runtime::Task<Result<bool>> replace_lost_store(runtime::World* control, std::string dir,
                                               GroupOptions options, base::Metrics* metrics);

}  // namespace hamster::meta
