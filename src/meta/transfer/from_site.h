// What a second site does with a version of the first, beyond what it does with any replica: it
// takes owner and ACL, notes that both sites have it, and lets harmful changes wait. Private to
// apply.
#pragma once

#include "meta/transfer/foreign.h"

namespace hamster::meta {

// `is_accepted`: the operator has consented to this very change.

// Completes a new version. False: it is a marker, and waits.
Result<bool> admit_from_site(Txn& txn, const ForeignKey& at, const proto::Foreign& foreign,
                             bool is_accepted, proto::Version* version);
Answered follow_from_site(Txn& txn, const BucketId& bucket, proto::FollowForeign change,
                          proto::Version here, bool is_accepted);
// Judges it again. After a refusal, the row is of no use any more.
Answered retry_withheld(Txn& txn, const BucketId& bucket, const proto::Withheld& row,
                        bool is_accepted);

}  // namespace hamster::meta
