// The index of what may expire, ordered by time, so that expiry never scans a bucket
// (docs/adr/0023). A row of it tells apply_expire.cc to check one key at one time. An extra row
// does no harm, but a missing row keeps an object for ever: so every change of a key or of the
// rules must add its row here. Only buckets with lifecycle rules have such rows. Private to apply.
#pragma once

#include <cstdint>
#include <string>

#include "base/result.h"
#include "meta/apply/txn.h"
#include "meta/schema/keyspace.h"
#include "proto/records.pb.h"

namespace hamster::meta {

// kContradiction: there are none.
Result<proto::Lifecycle> load_lifecycle(const Txn& txn, const BucketId& bucket);

void note_due(Txn& txn, const DueRow& due);
// The rules of the bucket have changed: all that is in it counts anew.
void note_bucket(Txn& txn, const BucketId& bucket);
// This version of the key is the newest now. `has_older`: another one was, until now.
Result<void> note_newest(Txn& txn, const BucketId& bucket, const std::string& key,
                         const proto::Version& newest, bool has_older);
// What a version says about itself has changed.
Result<void> note_changed(Txn& txn, const BucketId& bucket, const std::string& key,
                          const proto::Version& version);
Result<void> note_upload(Txn& txn, const BucketId& bucket, const proto::Upload& upload);
// The only version that the key had is gone, and no look is needed any more.
Result<void> forget_only(Txn& txn, const BucketId& bucket, const std::string& key,
                         const proto::Version& version);

}  // namespace hamster::meta
