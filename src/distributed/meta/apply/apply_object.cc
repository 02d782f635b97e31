// Applies the commands that put, delete and tag objects. Conditions such as If-Match are decided
// here, in the order of the log, so of two racing requests only one wins. A version with
// `transfer_info` or an `origin` is imported or replicated from another store.
#include "base/assert.h"
#include "meta/apply/handlers.h"
#include "meta/blobs/references.h"
#include "meta/buckets/bucket_rows.h"
#include "meta/buckets/bypasses.h"
#include "meta/buckets/key_versions.h"
#include "meta/buckets/last_write.h"
#include "meta/buckets/lock_refusal.h"
#include "meta/buckets/quotas.h"
#include "meta/buckets/recovery_hold.h"
#include "meta/buckets/write_rules.h"
#include "meta/schema/held_buckets.h"
#include "meta/schema/keyspace.h"
#include "meta/schema/limits.h"
#include "meta/schema/object_lock.h"
#include "meta/schema/undo_window.h"
#include "meta/schema/version_mark.h"
#include "meta/transfer/transferred_versions.h"
#include "meta/view/feed_values.h"
#include "meta/view/forced_delete.h"

namespace hamster::meta {

namespace {

using Answer = proto::Answer;

constexpr std::uint64_t kMsPerSecond = 1000;

bool is_valid_key(const std::string& key) { return !key.empty() && key.size() <= kMaxKeyBytes; }

bool same_second(std::uint64_t a_ms, std::uint64_t b_ms) {
    return a_ms / kMsPerSecond == b_ms / kMsPerSecond;
}

std::uint64_t size_of(const Parts& parts) {
    std::uint64_t size = 0;
    for (const auto& part : parts) {
        size += part.size();
    }
    return size;
}

// Handles a forced delete, which asks to remove all versions of a key and of the keys below it.
// Returns nullopt if an ordinary delete does all that is requested.
Result<std::optional<Answer>> answer_if_forced(const Txn& txn, const BucketId& bucket,
                                               const proto::BucketCounters& counters,
                                               const proto::DeleteObject& command) {
    std::optional<proto::Version> taken;
    if (const auto name = name_removed_by(command, counters.versioning())) {
        TRY_ASSIGN(taken, load_named(txn, bucket, command.key(), *name));
    }
    TRY_ASSIGN(const auto rows, txn.rows_before());
    TRY_ASSIGN(const ForcedDelete outcome,
               judge_forced_delete(View(rows), bucket, command.key(), taken));
    if (outcome == ForcedDelete::kTakesAll) return std::nullopt;
    if (outcome == ForcedDelete::kLeavesSome) {
        return refuse(Answer::PRECONDITION_FAILED, std::string(kForcedDeleteLeavesSome));
    }
    return check_precondition(command.precondition(), nullptr)
        .value_or(Answer{});  // no delete marker is added
}

// Returns a refusal if the bucket's undo window keeps the version for a point-in-time restore. An
// early removal, by `hamster erase`, never changes what is current: it takes noncurrent versions,
// and a marker that is all that is left of its key.
Result<std::optional<Answer>> check_window(KeyVersions& versions, const proto::Version& version,
                                           const proto::DeleteObject& command,
                                           const proto::Caller& caller) {
    if (!command.is_early()) {
        TRY_ASSIGN(const bool is_kept, versions.kept().has(version));
        if (!is_kept) return std::nullopt;
        TRY_ASSIGN(Answer refusal, versions.kept().refusal(version));
        return refusal;
    }
    if (!is_from_shell(caller) || command.bypass_governance()) {
        return refuse(Answer::INVALID_REQUEST,
                      "an early removal needs a shell on a node, and passes no lock");
    }
    TRY_ASSIGN(const auto newest, versions.newest());
    TRY_ASSIGN(const bool is_needless, versions.kept().is_needless_marker(version));
    if (newest && newest->version_id() == version.version_id() && !is_needless) {
        return refuse(Answer::PRECONDITION_FAILED, "the version is the current one");
    }
    versions.allow_early_removal();
    return std::nullopt;
}

struct LoadedKey {
    KeyVersions& versions;
    const proto::BucketCounters& counters;  // those that `versions` changes
};

// Deletes a key without a version id. A client could add any number of delete markers to a key that
// is absent already. So where a disk or a quota has no room for one, the delete succeeds without
// it: the key is absent either way.
CommandResult delete_current(Txn& txn, const BucketId& bucket, LoadedKey key,
                             const std::string& owner, proto::Room room) {
    const bool hides = key.versions.present() != nullptr;
    const std::uint64_t versions_before = key.counters.versions();
    TRY_ASSIGN(auto answer, key.versions.hide(owner));
    if (hides || key.counters.versions() <= versions_before) {
        TRY(put_counters(txn, bucket, key.counters));
        return answer;
    }
    TRY_ASSIGN(const auto too_much, put_counters_within_quotas(txn, bucket, key.counters));
    if (!too_much && room == proto::ROOM_ENOUGH) return answer;
    txn.discard();
    return Answer{};
}

}  // namespace

std::optional<Answer> check_precondition(const proto::Precondition& condition,
                                         const proto::Version* present) {
    if (condition.if_none_match_any() && present != nullptr) {
        return refuse(Answer::PRECONDITION_FAILED, "If-None-Match");
    }
    const bool wants_present = !condition.if_match_etag().empty() ||
                               condition.has_if_match_modified_ms() ||
                               condition.has_if_match_size();
    if (wants_present && present == nullptr) {
        return refuse(Answer::KEY_NOT_FOUND_FOR_IF_MATCH);
    }
    if (!condition.if_match_etag().empty() && condition.if_match_etag() != "*" &&
        condition.if_match_etag() != present->etag()) {
        return refuse(Answer::PRECONDITION_FAILED, "If-Match");
    }
    // Clients see whole seconds.
    if (condition.has_if_match_modified_ms() &&
        !same_second(condition.if_match_modified_ms(), present->modified_ms())) {
        return refuse(Answer::PRECONDITION_FAILED, "x-amz-if-match-last-modified-time");
    }
    if (condition.has_if_match_size() && condition.if_match_size() != present->size()) {
        return refuse(Answer::PRECONDITION_FAILED, "x-amz-if-match-size");
    }
    return std::nullopt;
}

CommandResult apply_put_object(Txn& txn, const proto::PutObject& command) {
    const auto bucket = BucketId::from_bytes(command.bucket_id());
    if (!bucket || !is_valid_key(command.key()) || !command.has_version()) {
        return refuse(Answer::INVALID_REQUEST, "malformed bucket id, key or version");
    }
    const proto::Version& version = command.version();
    if (version.size() != size_of(version.parts()) ||
        static_cast<std::uint32_t>(version.parts_size()) > kMaxParts ||
        static_cast<std::size_t>(version.headers().tags_size()) > kMaxTags) {
        return refuse(Answer::INVALID_REQUEST, "the version does not add up");
    }
    TRY_ASSIGN(auto counters, load_counters(txn, *bucket));
    if (!counters) return refuse(Answer::NO_SUCH_BUCKET);
    if (auto refusal = check_lock(*counters, version)) return *refusal;
    TRY_ASSIGN(const auto too_long, check_retention(txn, *counters, version.retention()));
    if (too_long) return *too_long;
    KeyVersions versions(&txn, *bucket, &command.key(), &*counters);
    TRY(versions.load());
    if (auto refusal = check_precondition(command.precondition(), versions.present()))
        return *refusal;
    // The new references are taken before the old ones are dropped, so that a copy onto itself
    // keeps its blobs.
    TRY_ASSIGN(auto refusal,
               take_references(txn, version.parts(), command.new_blobs(), command.shared_blobs()));
    if (refusal) return *refusal;
    auto added = command.has_transfer_info()
                     ? add_transferred(txn, {*bucket, command.key(), *counters, versions}, version,
                                       command.transfer_info())
                     : versions.add(version);
    TRY_ASSIGN(auto answer, std::move(added));
    if (answer.status() != Answer::OK) return answer;
    TRY(record_last_write(txn, versions, command.transfer_info(), &*counters));
    TRY_ASSIGN(const auto too_much, put_counters_within_quotas(txn, *bucket, *counters, &command));
    if (too_much) return *too_much;
    return answer;
}

CommandResult apply_delete_object(Txn& txn, const proto::DeleteObject& command,
                                  const proto::Caller& caller, proto::Room room) {
    const auto bucket = BucketId::from_bytes(command.bucket_id());
    if (!bucket || !is_valid_key(command.key())) {
        return refuse(Answer::INVALID_REQUEST, "malformed bucket id or key");
    }
    TRY_ASSIGN(auto counters, load_counters(txn, *bucket));
    if (!counters) return refuse(Answer::NO_SUCH_BUCKET);
    KeyVersions versions(&txn, *bucket, &command.key(), &*counters);
    TRY(versions.load());
    // A "mark" is a fingerprint of a version that also covers its tags, ACL and locks.
    if (!command.if_mark().empty()) {
        const auto present = versions.present_id();
        if (!present) return refuse(Answer::NO_SUCH_KEY);
        TRY_ASSIGN(const auto whole,
                   txn.load<proto::Version>(version_row(*bucket, command.key(), *present)));
        if (!whole || mark_of(command.bucket_id(), *whole) != command.if_mark()) {
            return refuse(Answer::PRECONDITION_FAILED, std::string(kIfMark));
        }
    }
    if (command.is_forced()) {
        TRY_ASSIGN(const auto early, answer_if_forced(txn, *bucket, *counters, command));
        if (early) return *early;
    }
    if (!command.has_version_id()) {
        if (auto refusal = check_precondition(command.precondition(), versions.present()))
            return *refusal;
        return delete_current(txn, *bucket, {versions, *counters}, command.owner(), room);
    }
    auto id = VersionId::from_bytes(command.version_id());
    if (!id) return refuse(Answer::INVALID_REQUEST, "malformed version id");
    TRY_ASSIGN(const auto version, load_named(txn, *bucket, command.key(), *id));
    if (version && version->has_origin() && !id->is_zero()) {
        id = VersionId::from_bytes(version->version_id()).value_or(*id);
    }
    if (auto refusal = check_precondition(command.precondition(), version ? &*version : nullptr)) {
        return *refusal;
    }
    if (!version) {  // deleting what is not there succeeds
        Answer answer;
        answer.set_version_id(command.version_id());
        return answer;
    }
    const bool bypasses = command.bypass_governance();
    if (is_locked(*version, txn.lock_ms(), bypasses)) return refuse_locked(txn, *version);
    if (!version->delete_marker()) {
        // After a recovery to older metadata, a bucket with object lock is "held": it loses no
        // version.
        TRY_ASSIGN(const bool is_kept, is_held(txn, *counters));
        if (is_kept) return refuse(Answer::OBJECT_LOCKED, std::string(kBucketIsHeld));
    }
    TRY_ASSIGN(const auto kept, check_window(versions, *version, command, caller));
    if (kept) return *kept;
    if (is_locked(*version, txn.lock_ms(), false)) {
        HAMSTER_ASSERT(bypasses);  // a locked version is deleted only by a bypass
        TRY(record_bypass(txn, {*bucket, command.by(), command.key(), command.version_id(), true}));
    }
    TRY_ASSIGN(auto answer, versions.remove(*id, *version, bypasses));
    TRY(put_counters(txn, *bucket, *counters));
    return answer;
}

CommandResult apply_put_tags(Txn& txn, const proto::PutTags& command) {
    if (static_cast<std::size_t>(command.tags_size()) > kMaxTags) {
        return refuse(Answer::INVALID_REQUEST, "too many tags");
    }
    const auto change = [&](const proto::BucketCounters&, proto::Version& version) {
        *version.mutable_headers()->mutable_tags() = command.tags();
        return std::optional<Answer>();
    };
    TRY_ASSIGN(auto answer, change_version(txn, version_named_by(command),
                                           proto::FeedRecord::OBJECT_TAGS, change));
    if (answer.status() != Answer::OK) return answer;
    txn.last_record().set_value(text_of(command.tags()));
    txn.last_record().set_is_removed(command.tags().empty());
    return answer;
}

}  // namespace hamster::meta
