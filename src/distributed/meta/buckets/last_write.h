// Records when a bucket last got an object, and since when it expects one. Both are stamps, not
// dates, so a reset of the dates also corrects what a wrong clock has written here
// (schema/date_map.h). Private to apply, the Raft state machine.
#pragma once

#include "base/ids.h"
#include "base/result.h"
#include "meta/buckets/key_versions.h"
#include "meta/txn/command_result.h"
#include "meta/txn/txn.h"

namespace hamster::meta {

// Call it after a PutObject or CompleteUpload has changed `versions`. The caller stores the
// counters. Below kRecordsLastWriteFrom it changes nothing.
Result<void> record_last_write(const Txn& txn, const KeyVersions& versions,
                               const proto::TransferInfo& transfer_info,
                               proto::BucketCounters* counters);

// Checks a change of the setting `expected_write`, and keeps the bucket's counters and the index of
// such buckets in step with it. The caller stores the setting.
CommandResult change_expected_write(Txn& txn, const base::BucketId& bucket,
                                    const proto::PutBucketSetting& command);

}  // namespace hamster::meta
