// Counts the temporary access keys (STS sessions), for each caller and in total. The counts are
// grouped by the time at which the keys expire, so a reader can leave out keys that have expired
// but still have rows. Private to apply, the Raft state machine.
#pragma once

#include "base/result.h"
#include "meta/txn/txn.h"
#include "proto/records.pb.h"

namespace hamster::meta {

// Both ignore a key that names no caller: a long-term key, or one from before format level 7. An
// inconsistent count is recorded, but never keeps a key from being added or removed.
Result<void> count_session(Txn& txn, const proto::Credential& key);
Result<void> uncount_session(Txn& txn, const proto::Credential& key);

}  // namespace hamster::meta
