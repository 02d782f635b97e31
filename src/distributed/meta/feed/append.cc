#include "meta/feed/append.h"

#include <algorithm>
#include <utility>

#include "base/encoding.h"
#include "meta/feed/floods.h"
#include "meta/feed/targets.h"
#include "meta/feed/trim.h"
#include "meta/schema/feed.h"
#include "meta/schema/keyspace.h"
#include "meta/schema/level.h"
#include "meta/schema/stored_names.h"
#include "meta/schema/undo_window.h"
#include "meta/system/system_rows.h"

namespace hamster::meta {

namespace {

using proto::FeedHead;
using proto::FeedRecord;

// Returns a sequence number that no feed has passed by `time_ms`, because none makes a thousand
// records a millisecond.
std::uint64_t sequence_beyond(std::uint64_t time_ms) {
    constexpr std::uint64_t kLatestMs = std::uint64_t{1} << 42;  // in the year 2109
    return std::min(time_ms, kLatestMs) * 1000;
}

FeedHead empty_feed(std::uint64_t first) {
    FeedHead head;
    head.set_first(first);
    head.set_next(first);
    head.set_feed_hash(std::string(kFeedHashBytes, '\0'));
    head.set_feed_hash_before(head.feed_hash());
    return head;
}

bool is_whole(const FeedHead& head) {
    return head.first() != 0 && head.first() <= head.next() && head.next() < kSequenceEnd &&
           head.feed_hash().size() == kFeedHashBytes && head.bytes_before() <= head.bytes_so_far();
}

const proto::TransferInfo* transfer_info_in(const proto::Command& command) {
    if (command.put_object().has_transfer_info()) return &command.put_object().transfer_info();
    if (command.complete_upload().has_transfer_info())
        return &command.complete_upload().transfer_info();
    return command.has_update_transferred() ? &command.update_transferred().transfer_info()
                                            : nullptr;
}

Result<void> complete(const Txn& txn, const proto::Command& command, FeedRecord* record) {
    record->set_time_ms(txn.date_ms());
    if (command.has_caller()) name_caller(command.caller(), record);
    if (!record->parent_key().empty()) {
        // Callers are sent at every format level, and replicas of older releases ignore this field.
        const auto level = load_level(txn);
        if (!level && level.error().code != Code::kContradiction) {
            return std::unexpected(level.error());
        }
        if (level.value_or(kFirstLevel) < kEndsWithMakersFrom) record->clear_parent_key();
    }
    if (command.has_expire()) record->set_cause(proto::CAUSE_LIFECYCLE);
    // This overrides the cause that the caller gives.
    if (const proto::TransferInfo* const transfer_info = transfer_info_in(command)) {
        const bool is_import = transfer_info->origin().way() == proto::Origin::IMPORT;
        record->set_cause(is_import ? proto::CAUSE_IMPORT : proto::CAUSE_REPLICATION);
    }
    if (record->operation().empty() && command.body_case() != proto::Command::BODY_NOT_SET) {
        record->set_operation(std::string(stored_name(command.body_case())));
    }
    const auto bucket = BucketId::from_bytes(record->bucket_id());
    if (bucket && record->bucket().empty()) {
        TRY_ASSIGN(auto name, txn.get(bucket_id_row(*bucket)));
        if (name) record->set_bucket(std::move(*name));
    }
    normalize_record(record);
    return {};
}

// A point-in-time restore and `hamster erase` have a record for each version. These do not count
// against the feed's size limit, or cleaning up after an attack would push out the records of the
// attack. They are trimmed with the records around them, and take less room than their versions.
// Nor does a routine extension of a lock, because a backup program sends one for each version that
// it keeps. Any access key can do that, so it counts on full disks (docs/adr/0142).
Result<bool> counts_against_limit(const Txn& txn, const proto::Command& command,
                                  const FeedRecord& record) {
    const bool is_clean_up = command.has_step_restore() || command.delete_object().is_early();
    const bool is_routine = record.kind() == FeedRecord::RETENTION && txn.has_routine_extension() &&
                            command.room() == proto::ROOM_ENOUGH;
    if (!is_clean_up && !is_routine) return true;
    const auto level = load_level(txn);
    if (!level && level.error().code != Code::kContradiction) return std::unexpected(level.error());
    return !level || *level < kKeepsRoomFrom;
}

// On full disks the feed keeps its size, or any access key could fill the reserved space with its
// records.
void freeze_if_full(const proto::Command& command, FeedHead& head) {
    constexpr std::uint64_t kLeastFrozenBytes = 16U << 20U;
    if (command.room() == proto::ROOM_ENOUGH) {
        head.clear_frozen_bytes();
    } else if (head.frozen_bytes() == 0) {
        head.set_frozen_bytes(
            std::max(head.bytes_so_far() - head.bytes_before(), kLeastFrozenBytes));
        head.set_trim_at_bytes(
            std::min(head.trim_at_bytes(), head.bytes_before() + head.frozen_bytes()));
    }
}

Result<void> append(Txn& txn, FeedHead& head, FeedRecord* record, bool is_counted) {
    record->set_sequence(head.next());
    TRY_ASSIGN(const std::uint64_t queued_bytes, queue_deliveries(txn, *record));
    std::string key = feed_row(head.next());
    proto::FeedRow row;
    row.set_record(record->SerializeAsString());
    row.set_feed_hash(next_feed_hash(head.feed_hash(), row.record()));
    const std::uint64_t bytes = key.size() + row.ByteSizeLong() + queued_bytes;
    row.set_bytes_so_far(head.bytes_so_far() + (is_counted ? bytes : 0));
    txn.put(std::move(key), row);
    head.set_next(head.next() + 1);
    head.set_feed_hash(row.feed_hash());
    head.set_bytes_so_far(row.bytes_so_far());
    return {};
}

}  // namespace

Result<std::optional<FeedHead>> load_feed_head(Txn& txn) {
    const std::string row = system_row("feed");
    auto head = txn.load<FeedHead>(row);
    if (!head && head.error().code != Code::kContradiction) return head;
    if (head && (!*head || is_whole(**head))) return head;
    // An invalid head must not stop writes. The feed restarts at a higher sequence, and its readers
    // see a gap.
    txn.record_contradiction(Txn::contradiction(row).error());
    const FeedHead anew = empty_feed(sequence_beyond(txn.stamp_ms()) + 1);
    txn.put(row, anew);
    return anew;
}

Result<void> begin_feed(Txn& txn) {
    const std::string row = system_row("recoveries");
    TRY_ASSIGN(auto recoveries, load_or_record_contradiction<proto::Recoveries>(txn, row));
    std::uint64_t first = 1;
    // The state that a recovery has discarded may have had a feed already.
    if (recoveries && !recoveries->all().empty()) {
        proto::Recovery& last = *recoveries->mutable_all()->rbegin();
        first = sequence_beyond(last.at_ms()) + 1;
        last.set_feed_end(1);
        last.set_feed_next(first);
        txn.put(row, *recoveries);
    }
    txn.put(system_row("feed"), empty_feed(first));
    return {};
}

Result<void> continue_feed_after(Txn& txn, proto::Recovery* recovery) {
    constexpr std::uint64_t kMinSequenceJump = 1'000'000'000;  // in case the clock is wrong
    recovery->clear_feed_end();
    recovery->clear_feed_next();
    TRY_ASSIGN(auto head, load_feed_head(txn));
    if (!head) return {};
    recovery->set_feed_end(head->next());
    head->set_next(std::max(head->next() + kMinSequenceJump, sequence_beyond(recovery->at_ms())));
    recovery->set_feed_next(head->next());
    txn.put(system_row("feed"), *head);
    FeedRecord& record = txn.record(FeedRecord::RECOVERED);
    record.set_cause(proto::CAUSE_REQUEST);
    record.set_operation("Recover");
    record.set_subject(recovery->node());
    record.set_value(
        base::iso8601(txn.dates().date_of(std::min(recovery->state_ms(), txn.stamp_ms()))));
    return {};
}

Result<void> append_records(Txn& txn, const proto::Command& command) {
    std::vector<FeedRecord> records = txn.take_records();
    if (records.empty()) return {};
    TRY_ASSIGN(auto head, load_feed_head(txn));
    if (!head) return {};
    freeze_if_full(command, *head);
    // Trim before appending, so that only rows of earlier commands are concerned. A PutTarget does
    // not trim, because the scan would not see its new target (a webhook or the audit export).
    const bool is_due = !command.has_put_target() && is_time_to_trim(txn, *head);
    if (is_due || command.has_set_cluster_settings()) {
        TRY(trim_feed(txn, *head,
                      command.has_set_cluster_settings() && is_from_shell(command.caller())));
    }
    TRY(record_caller(txn, command, *head));
    for (FeedRecord& record : records) {
        // The record of a recovery, or of a start from a copy of the cluster's files, is carried by
        // whichever command comes first, and must not name that command's caller.
        const bool is_of_command = record.kind() != FeedRecord::RECOVERED;
        TRY(complete(txn, is_of_command ? command : proto::Command::default_instance(), &record));
        TRY_ASSIGN(const bool is_counted, counts_against_limit(txn, command, record));
        TRY(append(txn, *head, &record, is_counted));
    }
    txn.put(system_row("feed"), *head);
    return {};
}

CommandResult apply_trim_feed(Txn& txn) {
    TRY_ASSIGN(auto head, load_feed_head(txn));
    if (!head) return refuse(proto::Answer::INVALID_REQUEST, "there is no feed yet");
    TRY(trim_feed(txn, *head));
    txn.put(system_row("feed"), *head);
    return proto::Answer{};
}

}  // namespace hamster::meta
