// Drops the oldest records of the feed. A record goes when it is older than the limit and no target
// waits for it or for an earlier one. It also goes when the feed is larger than its limit, whoever
// waits: that target's cursor then counts it as lost. Private to apply.
#pragma once

#include "meta/apply/txn.h"

namespace hamster::meta {

// Records go in steps, each with one erasure of a range. This reads no row.
bool is_time_to_trim(const Txn& txn, const proto::FeedHead& head);
// Before the command adds records. The caller puts the head.
Result<void> trim_feed(Txn& txn, proto::FeedHead& head);

}  // namespace hamster::meta
