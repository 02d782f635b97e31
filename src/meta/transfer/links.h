// Makes and removes the links that the replication rules of a bucket name, sweeps a bucket for
// them, and notes what has arrived. Private to apply.
#pragma once

#include "meta/apply/apply_parts.h"
#include "meta/schema/keyspace.h"

namespace hamster::meta {

inline constexpr std::uint64_t kLinksOfEntry = 32;  // numbers that one log entry can give

// Puts or removes the rules of clients. If they have changed, each of their links begins a sweep.
Answered put_replication(Txn& txn, const BucketId& bucket, const proto::PutBucketSetting& command);
// They go with the bucket.
Result<void> erase_links(Txn& txn, const BucketId& bucket);

Answered apply_sweep_link(Txn& txn, const proto::SweepLink& command);
Answered apply_settle_copies(Txn& txn, const proto::SettleCopies& command);

// With what it owes.
void erase_link(Txn& txn, std::uint64_t link);
// Without rules the setting goes.
void store_replication(Txn& txn, const BucketId& bucket, BucketRows rows, proto::Replication rules);

// site_links.cc
proto::Replication::Rule rule_of_site_link(const proto::Link& link);
Answered apply_link_site(Txn& txn, const proto::LinkSite& command);

}  // namespace hamster::meta
