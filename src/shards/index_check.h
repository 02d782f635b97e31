// Finds out at a start whether the index is whole, so that recovery can rebuild it before anything
// is freed by it. A small index is read at every start, a large one after a run that met damage in
// it. Control loop.
#pragma once

#include "shards/core.h"

namespace hamster::shards {

// kCorrupt: it is not.
runtime::Task<Result<void>> check_index(Core* core);
// Counts the sums of the partitions if the index lacks them, or an older release has changed it.
// True: it has. kCorrupt: the index lacks rows.
runtime::Task<Result<bool>> renew_sums(Core* core);
// If a read has met damage: leaves a note for the next start, once.
runtime::Task<void> note_index_damage(Core* core);

}  // namespace hamster::shards
