// Applies the commands that change the settings of a bucket or of the cluster. Each bucket setting
// has a row of its own, which exists only while it is set. A command with `instead_of` is a
// compare-and-swap. A "protected" bucket has an undo window: it can be restored to any moment of
// its last days.
#include "meta/apply/handlers.h"
#include "meta/buckets/bucket_rows.h"
#include "meta/buckets/expiry_schedule.h"
#include "meta/buckets/last_write.h"
#include "meta/buckets/past_changes.h"
#include "meta/buckets/protection.h"
#include "meta/buckets/quotas.h"
#include "meta/buckets/withheld_rows.h"
#include "meta/feed/targets.h"
#include "meta/schema/attributes.h"
#include "meta/schema/keyspace.h"
#include "meta/schema/level.h"
#include "meta/schema/lifecycle.h"
#include "meta/schema/limits.h"
#include "meta/schema/retention_limit.h"
#include "meta/schema/undo_window.h"
#include "meta/system/system_rows.h"
#include "meta/transfer/links.h"
#include "meta/transfer/restored_store.h"
#include "meta/view/slashed_keys.h"
#include "meta/view/window_history.h"

namespace hamster::meta {

namespace {

using Answer = proto::Answer;

constexpr std::size_t kMaxKinds = 64;  // more than S3 has
constexpr std::size_t kShortSettingBytes = 4096;

// Flags in the bucket's rows that it has lifecycle rules, so that writes schedule expiry checks.
CommandResult flag_lifecycle(Txn& txn, const BucketId& id, const proto::PutBucketSetting& command) {
    if (command.has_setting() && !is_valid(command.setting().lifecycle())) {
        return refuse(Answer::INVALID_REQUEST, "malformed lifecycle rules");
    }
    TRY_ASSIGN(auto rows, load_bucket(txn, id));
    if (!rows) return refuse(Answer::NO_SUCH_BUCKET);
    // The audit log would name the window as the cause of what this rule removes.
    if (rows->counters.is_protected() &&
        std::ranges::count(command.setting().lifecycle().rules(), kUndoWindowRule,
                           &proto::Lifecycle::Rule::id) > 0) {
        return refuse(Answer::INVALID_REQUEST, "A rule has the ID of the undo window's own rule.");
    }
    TRY_ASSIGN(const std::uint32_t level, load_level(txn));
    TRY_ASSIGN(const auto before, txn.get(bucket_setting_row(id, command.kind())));
    if (level >= kCoversSettingsFrom &&
        before.value_or("") != command.setting().SerializeAsString()) {
        rows->bucket.set_lifecycle_set_ms(txn.stamp_ms());
    }
    rows->bucket.set_has_lifecycle(command.has_setting());
    rows->counters.set_has_lifecycle(command.has_setting());
    put_bucket(txn, id, *rows);
    if (command.has_setting()) schedule_bucket_check(txn, id);
    return Answer{};
}

// Flags in the bucket's row whether it has a policy, ACLs or read auditing, so that requests to
// other buckets need not read these settings.
CommandResult flag_access(Txn& txn, const BucketId& id, const proto::PutBucketSetting& command) {
    const proto::BucketSetting& setting = command.setting();
    if (setting.policy().document().size() > kMaxPolicyBytes ||
        static_cast<std::size_t>(setting.acl().grants_size()) > kMaxGrants) {
        return refuse(Answer::INVALID_REQUEST, "the policy or ACL is too long");
    }
    const bool is_policy = command.kind() == proto::BucketSetting::kPolicy;
    const bool is_ownership = command.kind() == proto::BucketSetting::kOwnership;
    const bool is_reads = command.kind() == proto::BucketSetting::kAuditReads;
    TRY_ASSIGN(const std::uint32_t level, load_level(txn));
    const bool is_dated = level >= kCoversSettingsFrom && decides_publicity(command.kind());
    if (!is_policy && !is_ownership && !is_reads && !is_dated) return Answer{};
    TRY_ASSIGN(auto rows, load_bucket(txn, id));
    if (!rows) return refuse(Answer::NO_SUCH_BUCKET);
    if (is_dated) {
        TRY_ASSIGN(const auto before, txn.get(bucket_setting_row(id, command.kind())));
        if (before.value_or("") != setting.SerializeAsString()) {
            rows->bucket.set_access_set_ms(txn.stamp_ms());
        }
    }
    if (is_policy) rows->bucket.set_has_policy(command.has_setting());
    if (is_reads) rows->bucket.set_records_reads(command.has_setting());
    if (is_ownership) rows->bucket.set_has_acls(has_acls(setting));
    put_bucket(txn, id, *rows);
    return Answer{};
}

// Copies the compression mode into the bucket's row, where the writers of bodies read it.
CommandResult flag_compression(Txn& txn, const BucketId& id,
                               const proto::PutBucketSetting& command) {
    const proto::Compression& wanted = command.setting().compression();
    if (!proto::Compression::Mode_IsValid(wanted.mode())) {
        return refuse(Answer::INVALID_REQUEST, "unknown mode of compression");
    }
    TRY_ASSIGN(auto rows, load_bucket(txn, id));
    if (!rows) return refuse(Answer::NO_SUCH_BUCKET);
    rows->bucket.clear_compression();
    if (command.has_setting()) rows->bucket.mutable_compression()->set_mode(wanted.mode());
    put_bucket(txn, id, *rows);
    return Answer{};
}

// Counts the setting's size against the quotas, because a user can have thousands of buckets, each
// with megabytes of rules. But no quota may keep a bucket public, or keep the operator, a restore
// or the first (primary) site from putting a setting.
Result<std::optional<Answer>> count_setting(Txn& txn, const BucketId& id,
                                            const proto::PutBucketSetting& command,
                                            const proto::Caller& caller) {
    TRY_ASSIGN(const std::uint32_t level, load_level(txn));
    TRY_ASSIGN(auto counters, load_counters(txn, id));
    if (level < kKeepsRoomFrom || !counters || !counters->has_usage()) return std::nullopt;
    TRY_ASSIGN(const auto before, txn.get(bucket_setting_row(id, command.kind())));
    const std::uint64_t sum = counters->usage().setting_bytes() + command.setting().ByteSizeLong();
    const std::uint64_t less = std::min<std::uint64_t>(sum, before ? before->size() : 0);
    counters->mutable_usage()->set_setting_bytes(sum - less);
    // A short setting may be the rule that frees space, and a policy may be needed to deny access
    // to a stolen key.
    const bool is_urgent =
        command.setting().ByteSizeLong() <= kShortSettingBytes || decides_publicity(command.kind());
    TRY_ASSIGN(auto refusal, put_counters_within_quotas(txn, id, *counters, nullptr, is_urgent));
    const bool is_bounded = caller.cause() == proto::CAUSE_REQUEST && !is_from_shell(caller) &&
                            command.kind() != proto::BucketSetting::kPublicAccess &&
                            command.kind() != proto::BucketSetting::kProtection;
    if (!is_bounded) return std::nullopt;
    return refusal;
}

// Tracks which settings an import has put and nobody has changed since. A later pass of the import
// overwrites only those.
Result<void> mark_if_imported(Txn& txn, const BucketId& id,
                              const proto::PutBucketSetting& command) {
    if (command.kind() >= kMaxKinds) return {};
    TRY_ASSIGN(const std::uint32_t level, load_level(txn));
    if (level < kMarksImportsFrom) return {};
    TRY_ASSIGN(auto rows, load_bucket(txn, id));
    if (!rows) return {};
    const std::uint64_t bit = std::uint64_t{1} << command.kind();
    std::uint64_t kinds = rows->bucket.imported_kinds();
    if (command.imported_from() != 0 && command.has_setting()) {
        if (command.imported_from() != rows->bucket.imported_from()) kinds = 0;
        rows->bucket.set_imported_from(command.imported_from());
        kinds |= bit;
    } else {
        if ((kinds & bit) == 0) return {};
        TRY_ASSIGN(const auto before, txn.get(bucket_setting_row(id, command.kind())));
        if (before == command.setting().SerializeAsString()) return {};
        kinds &= ~bit;
    }
    rows->bucket.set_imported_kinds(kinds);
    put_bucket(txn, id, *rows);
    return {};
}

// Keeps the previous value of a changed setting, so that a restore within the undo window can put
// it back.
Result<void> record_if_changed(Txn& txn, const BucketId& id, const proto::PutBucketSetting& command,
                               const proto::Caller& caller) {
    TRY_ASSIGN(auto present, txn.get(bucket_setting_row(id, command.kind())));
    std::string before = std::move(present).value_or("");
    std::string after = command.setting().SerializeAsString();
    TRY_ASSIGN(const std::uint32_t level, load_level(txn));
    proto::BucketSetting stored;
    if (level >= kCoversSettingsFrom && stored.ParseFromString(before)) {
        before = encoded_as_requested(std::move(stored));
        after = encoded_as_requested(command.setting());
    }
    if (before == after) return {};
    return record_setting_change(txn, id, command.kind(), std::move(before), caller);
}

}  // namespace

bool has_acls(const proto::BucketSetting& setting) {
    return setting.has_ownership() && setting.ownership().rule() != proto::Ownership::ENFORCED;
}

CommandResult apply_set_cluster_settings(Txn& txn, const proto::SetClusterSettings& command,
                                         const proto::Caller& caller) {
    if (command.settings().has_max_retention() && !is_valid(command.settings().max_retention())) {
        return refuse(Answer::INVALID_REQUEST, "malformed limit of retention");
    }
    if (!proto::Compression::Mode_IsValid(command.settings().compression())) {
        return refuse(Answer::INVALID_REQUEST, "unknown mode of compression");
    }
    const std::string row = system_row("settings");
    if (command.has_instead_of()) {
        TRY_ASSIGN(const auto now, txn.get(row));
        if (now.value_or("") != command.instead_of().SerializeAsString()) {
            return refuse(Answer::SETTING_CHANGED, "the settings have just been changed");
        }
    }
    TRY_ASSIGN(const auto refusal, check_protection_settings(txn, command.settings(), caller));
    if (refusal) return *refusal;
    if (command.settings().drops_first_slash()) {
        TRY_ASSIGN(const auto before, load_cluster_settings(txn));
        if (!before.drops_first_slash()) {
            TRY_ASSIGN(const auto rows, txn.rows_before());
            TRY_ASSIGN(const auto why, why_slash_cannot_be_dropped(*rows));
            if (why) return refuse(Answer::INVALID_REQUEST, *why);
        }
    }
    txn.put(row, command.settings());
    return Answer{};
}

CommandResult apply_put_bucket_setting(Txn& txn, const proto::PutBucketSetting& command,
                                       const proto::Caller& caller) {
    const auto id = BucketId::from_bytes(command.bucket_id());
    const auto kind = static_cast<std::uint32_t>(command.setting().setting_case());
    if (!id || command.kind() == 0 || (command.has_setting() && kind != command.kind())) {
        return refuse(Answer::INVALID_REQUEST, "malformed setting of a bucket");
    }
    TRY_ASSIGN(const auto counters, load_counters(txn, *id));
    if (!counters) return refuse(Answer::NO_SUCH_BUCKET);
    if (command.has_instead_of()) {
        TRY_ASSIGN(const auto now, txn.get(bucket_setting_row(*id, command.kind())));
        if (now.value_or("") != command.instead_of().SerializeAsString()) {
            return refuse(Answer::SETTING_CHANGED, "the setting has just been changed");
        }
    }
    // An unfinished restore from a backup must not overwrite this setting any more.
    TRY(settle_restored_setting(txn, *id, command.kind()));
    if (counters->is_protected()) {
        TRY(record_if_changed(txn, *id, command, caller));
    }
    if (command.kind() == proto::BucketSetting::kProtection) {
        TRY_ASSIGN(auto known, change_protection(txn, *id, command, caller));
        if (known.status() != Answer::OK) return known;
    }
    if (command.kind() == proto::BucketSetting::kReplication)
        return put_replication(txn, *id, command);
    if (command.kind() == proto::BucketSetting::kLifecycle) {
        TRY_ASSIGN(auto known, flag_lifecycle(txn, *id, command));
        if (known.status() != Answer::OK) return known;
    }
    if (command.kind() == proto::BucketSetting::kCompression) {
        TRY_ASSIGN(auto known, flag_compression(txn, *id, command));
        if (known.status() != Answer::OK) return known;
    }
    if (command.kind() == proto::BucketSetting::kExpectedWrite) {
        TRY_ASSIGN(auto known, change_expected_write(txn, *id, command));
        if (known.status() != Answer::OK) return known;
    }
    TRY_ASSIGN(const auto refusal, check_notifications(txn, command.setting().notifications()));
    if (refusal) return *refusal;
    TRY_ASSIGN(auto followed, flag_access(txn, *id, command));
    if (followed.status() != Answer::OK) return followed;
    // A replica site evaluates again the changes in this bucket that wait for its operator.
    TRY(review_withheld(txn, *id));
    TRY_ASSIGN(const auto too_much, count_setting(txn, *id, command, caller));
    if (too_much) return *too_much;
    TRY(mark_if_imported(txn, *id, command));
    if (command.has_setting()) {
        txn.put(bucket_setting_row(*id, kind), command.setting());
    } else {
        txn.erase(bucket_setting_row(*id, command.kind()));
    }
    return Answer{};
}

CommandResult put_first_settings(
    Txn& txn, const BucketId& bucket,
    const google::protobuf::RepeatedPtrField<proto::BucketSetting>& settings) {
    for (const proto::BucketSetting& setting : settings) {
        if (setting.setting_case() == proto::BucketSetting::SETTING_NOT_SET ||
            setting.has_lifecycle() || setting.has_policy() || setting.has_notifications() ||
            setting.has_audit_reads() || setting.has_replication() || setting.has_replicas() ||
            setting.has_website() || setting.has_compression() || setting.has_protection() ||
            setting.has_expected_write()) {
            return refuse(Answer::INVALID_REQUEST, "malformed setting of a bucket");
        }
        const auto kind = static_cast<std::uint32_t>(setting.setting_case());
        txn.put(bucket_setting_row(bucket, kind), setting);
    }
    return Answer{};
}

Result<void> erase_settings(Txn& txn, const BucketId& bucket) {
    const std::string prefix = settings_of_bucket(bucket);
    TRY_ASSIGN(const auto rows, txn.scan(prefix, after_prefix(prefix), kMaxKinds));
    for (const Txn::Row& row : rows) txn.erase(row.key);
    return {};
}

}  // namespace hamster::meta
