// How many temporary keys are stored, of each caller and of all. They are counted by when they
// end, so a reader knows how many are in use also while the rows of ended ones are still there.
// Private to apply.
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
