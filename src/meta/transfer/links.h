// Makes and removes the links that the replication rules of a bucket name, sweeps a bucket for
// them, and notes what has arrived. Private to apply.
#pragma once

#include "meta/apply/apply_parts.h"
#include "meta/schema/keyspace.h"

namespace hamster::meta {

// Puts or removes the setting. If the rules have changed, every link begins a sweep.
Answered put_replication(Txn& txn, const BucketId& bucket, const proto::PutBucketSetting& command);
// They go with the bucket.
Result<void> erase_links(Txn& txn, const BucketId& bucket);

Answered apply_sweep_link(Txn& txn, const proto::SweepLink& command);
Answered apply_settle_copies(Txn& txn, const proto::SettleCopies& command);

}  // namespace hamster::meta
