// Applies the hold that a recovery to older metadata puts on buckets with object lock: none of
// their versions may be removed, since locks may have been lost (schema/held_buckets.h). Also
// applies the operator's command that releases a bucket from the hold. Private to apply, the Raft
// state machine.
#pragma once

#include "meta/txn/command_result.h"

namespace hamster::meta {

Result<bool> is_held(const Txn& txn, const proto::BucketCounters& counters);
// For a bucket that gets object lock now: exempts it from all earlier recoveries, which cannot have
// lost a lock of it.
Result<void> exempt_from_past_recoveries(const Txn& txn, proto::BucketCounters& counters);
CommandResult apply_release_bucket(Txn& txn, const proto::ReleaseBucket& command);

}  // namespace hamster::meta
