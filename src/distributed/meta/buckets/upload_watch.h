// Detects whether an object key was overwritten or deleted since a multipart upload to it began.
// While a key has unfinished uploads, one row counts its changes, and each upload remembers the
// count at its start. So a write reads one more row, however many uploads there are. Private to
// apply, the Raft state machine.
#pragma once

#include <string_view>

#include "base/result.h"
#include "meta/schema/keyspace.h"
#include "meta/txn/txn.h"
#include "proto/records.pb.h"

namespace hamster::meta {

// Registers a new upload, before it is stored. Below format level 7 it is not tracked, and sees no
// change.
Result<void> watch_key(Txn& txn, const BucketId& bucket, proto::Upload& upload);
// Unregisters an upload that ends.
Result<void> unwatch_key(Txn& txn, const BucketId& bucket, const proto::Upload& upload);
// Counts that the key's object was written or deleted.
Result<void> count_key_change(Txn& txn, const BucketId& bucket, std::string_view key);
Result<bool> has_key_changed(const Txn& txn, const BucketId& bucket, const proto::Upload& upload);

}  // namespace hamster::meta
