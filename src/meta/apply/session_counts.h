// Counts temporary keys, for each caller and in total. The counts are grouped by the time at which
// the keys end, so a reader can leave out keys that have ended but still have rows. Private to
// apply.
#pragma once

#include "base/result.h"
#include "meta/apply/txn.h"
#include "proto/records.pb.h"

namespace hamster::meta {

// Both pass by a key that names no caller: a lasting one, or one from before level 7. A count that
// does not fit is noted, and keeps no key from coming or going.
Result<void> count_session(Txn& txn, const proto::Credential& key);
Result<void> uncount_session(Txn& txn, const proto::Credential& key);

}  // namespace hamster::meta
