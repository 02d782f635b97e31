// Restores the files that identify a node from a folder in which the operator has saved them, such
// as the unpacked key archive (docs/guides/disks.md#save-the-keys). It is needed only if the node's
// own spare copies (node/spares.h) are unusable too. Runs on the control event loop.
#pragma once

#include <map>
#include <string>

#include "base/result.h"
#include "runtime/world.h"

namespace hamster::repair {

// The new content of files, by name.
using SavedKeys = std::map<std::string, std::string>;

// Returns the files of `folder` that have to replace those of the node on `own`: the ones that are
// missing or invalid, where node.key, node.crt and ca.crt count as one. A wrong cluster.secret
// looks like a right one, so it is chosen if no other file is at fault. Fails with kPrecondition if
// the folder is of another node, lacks an intact copy, or would change nothing. It locks `own`.
runtime::Task<Result<SavedKeys>> choose_saved_keys(runtime::Disk* own, runtime::Disk* folder);
// Keeps each file that it replaces as NAME.damaged. After an interruption, choose again.
runtime::Task<Result<void>> restore_saved_keys(runtime::Disk* own, SavedKeys keys);

}  // namespace hamster::repair
