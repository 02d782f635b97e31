// Records for auditors each time that a user bypasses a lock in governance mode. There is one row
// for each user and bucket. Private to apply.
#pragma once

#include <string>

#include "base/result.h"
#include "meta/apply/txn.h"
#include "meta/schema/keyspace.h"

namespace hamster::meta {

struct Bypassed {
    const BucketId& bucket;
    const std::string& by;  // user id
    const std::string& key;
    const std::string& version;
    bool is_deleted = false;  // else its retention was changed
};
// Not below level 5, where older releases know no such rows.
Result<void> note_bypass(Txn& txn, const Bypassed& bypassed);
// They go with the bucket.
Result<void> forget_bypasses(Txn& txn, const BucketId& bucket);

}  // namespace hamster::meta
