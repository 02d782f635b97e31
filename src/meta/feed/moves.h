// A store that goes on from a copy of its files may have gone back to an old backup. Others may
// have records that it lacks, so its feed leaps as after a recovery (docs/adr/0069). Private to
// apply.
#pragma once

#include <cstdint>

#include "meta/apply/apply_parts.h"

namespace hamster::meta {

// After each command, before its records are appended. `state_ms`: the cluster time before it.
Result<void> note_move(Txn& txn, const proto::Command& command, const proto::Answer& answer,
                       std::uint64_t state_ms);

}  // namespace hamster::meta
