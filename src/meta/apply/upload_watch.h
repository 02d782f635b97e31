// Tells whether a key has changed since an upload to it began. While a key has unfinished uploads,
// one row counts its changes, and each upload remembers the count at its start. So a write reads
// one more row, however many uploads there are. Private to apply.
#pragma once

#include <string_view>

#include "base/result.h"
#include "meta/apply/txn.h"
#include "meta/schema/keyspace.h"
#include "proto/records.pb.h"

namespace hamster::meta {

// Of a new upload, before it is stored. Below level 7 it is not watched, and sees no change.
Result<void> watch_key(Txn& txn, const BucketId& bucket, proto::Upload& upload);
// Of an upload that ends.
Result<void> unwatch_key(Txn& txn, const BucketId& bucket, const proto::Upload& upload);
// The key gets another object, or loses the one it has.
Result<void> count_key_change(Txn& txn, const BucketId& bucket, std::string_view key);
Result<bool> has_key_changed(const Txn& txn, const BucketId& bucket, const proto::Upload& upload);

}  // namespace hamster::meta
