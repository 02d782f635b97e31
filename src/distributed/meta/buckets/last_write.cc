#include "meta/buckets/last_write.h"

#include <algorithm>

#include "meta/buckets/bucket_rows.h"
#include "meta/schema/expected_write.h"
#include "meta/schema/level.h"
#include "meta/schema/origin.h"
#include "meta/system/system_rows.h"

namespace hamster::meta {

Result<void> record_last_write(const Txn& txn, const KeyVersions& versions,
                               const proto::TransferInfo& transfer_info,
                               proto::BucketCounters* counters) {
    // What comes back from a backup or a second history does not show that the bucket's client
    // still works.
    const bool is_restored = transfer_info.is_restored() || transfer_info.is_new_version() ||
                             transfer_info.origin().source() == kRestoredSource;
    if (!versions.has_stored_object() || is_restored) return {};
    // The level never falls, so only the first recorded write has to look at it.
    if (counters->written_ms() == 0) {
        const auto level = load_level(txn);
        // The previous release accepts a write although the level's row is unreadable, and all
        // replicas must decide alike.
        if (!level && level.error().code != Code::kContradiction) {
            return std::unexpected(level.error());
        }
        if (!level || *level < kRecordsLastWriteFrom) return {};
    }
    counters->set_written_ms(txn.stamp_ms());
    return {};
}

CommandResult change_expected_write(Txn& txn, const BucketId& bucket,
                                    const proto::PutBucketSetting& command) {
    if (command.has_setting() && !is_valid(command.setting().expected_write())) {
        return refuse(proto::Answer::INVALID_REQUEST,
                      "a write can be expected every 1 second to 366 days");
    }
    TRY_ASSIGN(auto counters, load_counters(txn, bucket));
    if (!counters) return refuse(proto::Answer::NO_SUCH_BUCKET);
    // A new interval does not restart the wait, or repeated changes could put the alarm off.
    if (command.has_setting() == (counters->expected_since_ms() != 0)) return proto::Answer{};
    if (command.has_setting()) {
        counters->set_expected_since_ms(std::max<std::uint64_t>(txn.stamp_ms(), 1));
        txn.put(expected_write_row(bucket), std::string());
    } else {
        counters->clear_expected_since_ms();
        txn.erase(expected_write_row(bucket));
    }
    TRY(put_counters(txn, bucket, *counters));
    return proto::Answer{};
}

}  // namespace hamster::meta
