// Builds the answer to a command that an object lock forbids. Locks expire by lock time, which can
// be behind the date (schema/lock_clock.h). A client that sees a retention date in the past cannot
// know that, so the answer says it. Private to apply, the Raft state machine.
#pragma once

#include <cstdint>

#include "meta/txn/command_result.h"

namespace hamster::meta {

// For a removal of `version`, which is_locked().
CommandResult refuse_locked(const Txn& txn, const proto::Version& version);
// For a change that only a retention until `until_ms` forbids.
CommandResult refuse_retained(const Txn& txn, std::uint64_t until_ms);

}  // namespace hamster::meta
