// Applies the commands that set versioning and object lock on a bucket, and retention and legal
// hold on a version. A "protected" bucket has an undo window: it can be restored to any moment of
// its last days. Lock time (`lock_ms`) is the clock that retention goes by, which nobody can set.
// The second site is a read-only replica cluster.
#include <algorithm>

#include "base/assert.h"
#include "meta/apply/handlers.h"
#include "meta/buckets/bucket_rows.h"
#include "meta/buckets/bypasses.h"
#include "meta/buckets/key_versions.h"
#include "meta/buckets/lock_refusal.h"
#include "meta/buckets/past_changes.h"
#include "meta/buckets/recovery_hold.h"
#include "meta/buckets/write_rules.h"
#include "meta/schema/held_buckets.h"
#include "meta/schema/keyspace.h"
#include "meta/schema/level.h"
#include "meta/schema/object_lock.h"
#include "meta/schema/retention_limit.h"
#include "meta/schema/site_versions.h"
#include "meta/schema/undo_window.h"
#include "meta/system/site_rows.h"
#include "meta/system/system_rows.h"
#include "meta/transfer/backups.h"

namespace hamster::meta {

namespace {

using Answer = proto::Answer;

constexpr const char* kNeedsVersioning =
    "Versioning must be 'Enabled' on the bucket to apply a Object Lock configuration";
constexpr const char* kKeepsVersioning =
    "An Object Lock configuration is present on this bucket, so the versioning state cannot be "
    "changed.";
constexpr const char* kReplicationKeepsVersioning =
    "A replication configuration is present on this bucket, so you cannot change the versioning "
    "state. To change the versioning state, first delete the replication configuration.";
constexpr const char* kWindowKeepsVersioning =
    "The bucket is protected, which needs versioning. It can be suspended when the protection has "
    "ended: see `hamster protect BUCKET`.";
constexpr const char* kSiteKeepsVersioning =
    "The second site keeps a copy of this bucket, which needs versioning. To suspend it, first run "
    "`hamster site leave-out BUCKET`.";

}  // namespace

CommandResult apply_set_versioning(Txn& txn, const proto::SetVersioning& command) {
    const auto id = BucketId::from_bytes(command.bucket_id());
    const bool is_valid = command.versioning() == proto::VERSIONING_ENABLED ||
                          command.versioning() == proto::VERSIONING_SUSPENDED;
    if (!id || !is_valid) return refuse(Answer::INVALID_REQUEST, "malformed versioning");
    TRY_ASSIGN(auto rows, load_bucket(txn, *id));
    if (!rows) return refuse(Answer::NO_SUCH_BUCKET);
    if (rows->counters.has_lock() && command.versioning() != proto::VERSIONING_ENABLED) {
        return refuse(Answer::INVALID_BUCKET_STATE, kKeepsVersioning);
    }
    if (rows->counters.is_protected() && command.versioning() != proto::VERSIONING_ENABLED) {
        return refuse(Answer::INVALID_BUCKET_STATE, kWindowKeepsVersioning);
    }
    if (rows->counters.has_replication() && command.versioning() != proto::VERSIONING_ENABLED) {
        TRY_ASSIGN(const proto::Site site, load_site(txn));
        const bool follows = wanted_site_link(site, rows->bucket) != 0;
        return refuse(Answer::INVALID_BUCKET_STATE,
                      follows ? kSiteKeepsVersioning : kReplicationKeepsVersioning);
    }
    rows->bucket.set_versioning(command.versioning());
    rows->counters.set_versioning(command.versioning());
    put_bucket(txn, *id, *rows);
    return Answer{};
}

CommandResult apply_set_object_lock(Txn& txn, const proto::SetObjectLock& command,
                                    const proto::Caller& caller) {
    const auto id = BucketId::from_bytes(command.bucket_id());
    if (!id || !is_valid(command.lock())) {
        return refuse(Answer::INVALID_REQUEST, "malformed object lock");
    }
    TRY_ASSIGN(auto rows, load_bucket(txn, *id));
    if (!rows) return refuse(Answer::NO_SUCH_BUCKET);
    if (rows->counters.versioning() != proto::VERSIONING_ENABLED) {
        return refuse(Answer::INVALID_BUCKET_STATE, kNeedsVersioning);
    }
    TRY_ASSIGN(const auto settings, load_cluster_settings(txn));
    // Some programs send their bucket's configuration again at each start.
    if (command.lock().SerializeAsString() != rows->counters.lock().SerializeAsString()) {
        const std::uint64_t now_ms = txn.retention_start_ms();
        const std::uint64_t end_ms =
            end_of_period(now_ms, command.lock().years(), command.lock().days());
        auto why = why_too_long(settings, command.lock(), now_ms);
        if (!why) why = why_too_long_if_protected(settings, rows->counters, end_ms, now_ms);
        if (why) return refuse(Answer::INVALID_REQUEST, *why);
        if (rows->counters.is_protected()) {
            TRY(record_setting_change(txn, *id, kObjectLockChange,
                                      rows->counters.lock().SerializeAsString(), caller));
        }
        TRY_ASSIGN(const std::uint32_t level, load_level(txn));
        if (level >= kCoversSettingsFrom) rows->bucket.set_lock_set_ms(txn.stamp_ms());
    }
    if (!rows->counters.has_lock()) {
        TRY(exempt_from_past_recoveries(txn, rows->counters));
    }
    *rows->bucket.mutable_lock() = command.lock();
    *rows->counters.mutable_lock() = command.lock();
    put_bucket(txn, *id, *rows);
    return Answer{};
}

CommandResult apply_put_retention(Txn& txn, const proto::PutRetention& command) {
    const proto::Retention* const wanted = command.has_retention() ? &command.retention() : nullptr;
    if (wanted != nullptr && !is_valid(*wanted)) {
        return refuse(Answer::INVALID_REQUEST, "malformed retention");
    }
    const auto bucket = BucketId::from_bytes(command.bucket_id());
    if (!bucket) return refuse(Answer::INVALID_REQUEST, "malformed bucket id or key");
    TRY_ASSIGN(const auto present, load_counters(txn, *bucket));
    TRY_ASSIGN(const auto too_long, check_retention(txn, present.value_or(proto::BucketCounters()),
                                                    command.retention()));
    bool is_bypass = false;
    std::uint64_t present_until_ms = 0;
    const auto change = [&](const proto::BucketCounters& counters,
                            proto::Version& version) -> std::optional<Answer> {
        if (!counters.has_lock()) return refuse(Answer::NO_OBJECT_LOCK);
        present_until_ms = version.retention().until_ms();
        if (!may_retain(version, wanted, txn.lock_ms(), command.bypass_governance())) {
            return refuse(Answer::OBJECT_LOCKED);
        }
        if (too_long && !adds_nothing(version, command.retention())) return too_long;
        is_bypass = !may_retain(version, wanted, txn.lock_ms(), false);
        HAMSTER_ASSERT(!is_bypass || command.bypass_governance());
        // A retention that has not ended keeps its start, so that the lock shows as uninterrupted.
        const bool goes_on = version.retention().until_ms() > txn.lock_ms();
        const std::uint64_t since_ms = goes_on ? version.retention().since_ms() : 0;
        version.clear_retention();
        if (wanted != nullptr) {
            *version.mutable_retention() = *wanted;
            version.mutable_retention()->set_since_ms(since_ms);
        }
        record_lock_start(version, txn);
        return std::nullopt;
    };
    TRY_ASSIGN(auto answer, change_version(txn, version_named_by(command),
                                           proto::FeedRecord::RETENTION, change));
    if (answer.status() == Answer::OBJECT_LOCKED) return refuse_retained(txn, present_until_ms);
    if (is_bypass && answer.status() == Answer::OK) {
        txn.last_record().set_bypassed_governance(true);
        TRY(record_bypass(txn, {*bucket, command.by(), command.key(), answer.version_id()}));
    }
    return answer;
}

CommandResult apply_put_legal_hold(Txn& txn, const proto::PutLegalHold& command) {
    return change_version(
        txn, version_named_by(command), proto::FeedRecord::LEGAL_HOLD,
        [&](const proto::BucketCounters& counters,
            proto::Version& version) -> std::optional<Answer> {
            if (!counters.has_lock()) return refuse(Answer::NO_OBJECT_LOCK);
            if (version.legal_hold() != proto::LEGAL_HOLD_ON) version.clear_held_since_ms();
            version.set_legal_hold(command.is_on() ? proto::LEGAL_HOLD_ON : proto::LEGAL_HOLD_OFF);
            record_lock_start(version, txn);
            return std::nullopt;
        });
}

// Lock time falls behind the clocks when it cannot measure a gap, as across a reboot. With this
// command the operator confirms that the time has really passed.
CommandResult apply_accept_time(Txn& txn, const proto::AcceptTime& command) {
    const std::uint64_t until_ms = std::min(command.until_ms(), txn.date_ms());
    if (!txn.counts_lock_time()) return Answer{};
    if (until_ms > txn.lock_ms()) {
        TRY(record_downtime(txn, until_ms - txn.lock_ms()));
    }
    txn.set_lock_ms(std::max(txn.lock_ms(), until_ms));
    return Answer{};
}

}  // namespace hamster::meta
