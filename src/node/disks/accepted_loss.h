// Lets -accept-lost-segments count for one start. A flag that is left in a service would otherwise
// give up every disk that is missing later. Control loop.
#pragma once

#include "base/result.h"
#include "runtime/world.h"

namespace hamster::node {

// Before the node opens: whether the flag counts. A start without it makes it count again.
runtime::Task<Result<bool>> may_accept_loss(runtime::Disk* disk, bool has_flag);
// The stores have opened with it. Before any client writes: else the flag could, after a crash,
// give up what came later.
runtime::Task<void> note_loss_accepted(runtime::Disk* disk);

}  // namespace hamster::node
