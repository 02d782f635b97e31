#include "meta/buckets/key_versions.h"

#include <algorithm>
#include <utility>

#include "base/planted.h"
#include "meta/blobs/references.h"
#include "meta/buckets/bucket_rows.h"
#include "meta/buckets/expiry_schedule.h"
#include "meta/buckets/key_checks.h"
#include "meta/buckets/past_changes.h"
#include "meta/buckets/protection.h"
#include "meta/buckets/quotas.h"
#include "meta/buckets/recovery_hold.h"
#include "meta/buckets/replication_queue.h"
#include "meta/buckets/unverified_links.h"
#include "meta/buckets/upload_watch.h"
#include "meta/buckets/usage_counts.h"
#include "meta/buckets/withheld_rows.h"
#include "meta/buckets/write_rules.h"
#include "meta/schema/attributes.h"
#include "meta/schema/feed.h"
#include "meta/schema/held_buckets.h"
#include "meta/schema/level.h"
#include "meta/schema/limits.h"
#include "meta/schema/object_lock.h"
#include "meta/schema/old_levels.h"
#include "meta/schema/origin.h"
#include "meta/schema/quota.h"
#include "meta/schema/retention_limit.h"
#include "meta/schema/site_versions.h"
#include "meta/schema/undo_window.h"
#include "meta/system/system_rows.h"
#include "meta/view/view.h"

namespace hamster::meta {

namespace {

using Answer = proto::Answer;
using proto::FeedRecord;

// The rows that newest_without() must scan: the result, the version to leave out, and the null
// version, whose row sorts last.
constexpr std::size_t kCandidates = 3;

proto::Current current_of(const proto::Version& version) {
    proto::Current current;
    current.set_size(version.size());
    current.set_modified_ms(version.modified_ms());
    current.set_etag(version.etag());
    current.set_storage_class(version.headers().storage_class());
    current.set_checksum_algorithm(version.checksum().algorithm());
    current.set_checksum_type(version.checksum().type());
    current.set_owner(version.owner());
    const auto id = VersionId::from_bytes(version.version_id());
    if (id && !id->is_zero()) current.set_version_id(version.version_id());
    current.set_origin_version(version.origin().version());
    current.set_shows_ms(version.origin().shows_ms());
    return current;
}

proto::Version version_of(const proto::Current& current) {
    proto::Version version;
    version.set_size(current.size());
    version.set_modified_ms(current.modified_ms());
    version.set_etag(current.etag());
    version.set_version_id(current.version_id());
    return version;
}

FeedRecord& record_version(Txn& txn, FeedRecord::Kind kind, const BucketId& bucket,
                           const std::string& key, const VersionId& id,
                           const proto::Version& version) {
    FeedRecord& record = txn.record(kind);
    record.set_bucket_id(std::string(bucket.view()));
    record.set_key(key);
    record.set_version_id(std::string(id.view()));
    record.set_size(version.size());
    record.set_etag(version.etag());
    record.set_retention(version.retention().mode());
    record.set_retain_until_ms(version.retention().until_ms());
    record.set_legal_hold(version.legal_hold());
    const bool is_new = kind == FeedRecord::OBJECT_PUT || kind == FeedRecord::MARKER_PUT;
    if (!is_new || version.has_origin())
        record.set_made_ms(txn.dates().date_of(first_made_stamp_of(version)));
    if (version.has_origin()) record.set_origin_version(version.origin().version());
    return record;
}

Answer answer_about(const proto::Version& version) {
    Answer answer;
    answer.set_version_id(version.version_id());
    if (version.has_origin()) answer.set_origin_version(version.origin().version());
    return answer;
}

Answer answer_of_put(const proto::Version& version) {
    Answer answer = answer_about(version);
    answer.set_etag(version.etag());
    answer.set_modified_ms(version.modified_ms());
    answer.set_size(version.size());
    if (version.has_checksum()) *answer.mutable_checksum() = version.checksum();
    return answer;
}

// A version's "place" is its sort position among the versions of its key, in the form of a version
// id. A second (replica) site may move a version to a higher one. Its first place and the latest
// ones are kept, for restores to a point in time.
constexpr int kMostFormerPlaces = 64;

// The next move drops the second oldest of the former places if the list is full. Returns when the
// version left that place; 0 if none would be dropped, or the bucket was not protected then.
std::uint64_t left_forgotten_place_ms(const proto::Version& version) {
    const int move = version.moved_ms_size() - (kMostFormerPlaces - 1);
    return version.former_places_size() < kMostFormerPlaces || move < 0 ? 0
                                                                        : version.moved_ms(move);
}

proto::Version moved_to(const VersionId& place, proto::Version version) {
    // The numbers that identify real import sources are odd. So no `import -mirror` mistakes this
    // version for one of its own.
    constexpr std::uint64_t kMadeHere = 2;
    auto& former = *version.mutable_former_places();
    auto& moves = *version.mutable_moved_ms();
    if (former.size() >= kMostFormerPlaces) {
        former.erase(former.begin() + 1);
        if (moves.size() > former.size()) moves.erase(moves.begin());
    }
    *former.Add() = place_of(version);
    if (name_of(version).is_zero()) {
        version.set_order(std::string(place.view()));
        return version;
    }
    // Clients must keep seeing the old id. Only an origin can hold an id that differs from the sort
    // position.
    if (!version.has_origin()) {
        const std::string id = shown_id_of(version);
        version.mutable_origin()->set_version(id);
        version.mutable_origin()->set_source(kMadeHere);
    }
    version.set_version_id(std::string(place.view()));
    return version;
}

// Cancels the expiry checks of a key whose last version has gone. A bucket with a quota may still
// have some after its lifecycle rules were removed.
Result<void> cancel_checks_of_key(Txn& txn, const BucketId& bucket, const std::string& key,
                                  const proto::BucketCounters& counters) {
    if (!has_expiry(counters)) {
        TRY_ASSIGN(const auto quota, bounding_quota(txn, bucket, counters));
        if (!quota) return {};
    }
    return cancel_key_checks(txn, bucket, Due::kVersions, key);
}

// A restore without an undo window cannot take a grant back, but must know that it came later.
Result<void> date_new_grants(const Txn& txn, const proto::Attributes& before,
                             proto::Version* version) {
    if (!adds_grants(before, *version)) return {};
    TRY_ASSIGN(const std::uint32_t level, load_level(txn));
    if (level >= kCoversSettingsFrom) version->set_granted_ms(txn.stamp_ms());
    return {};
}

// Backup programs extend the locks of all the versions that they still need, at most once a day.
// The interval leaves room for a daily job that starts early. Call it before date_change().
bool is_routine_extension(const Txn& txn, const proto::Retention& before,
                          const proto::Version& version) {
    constexpr std::uint64_t kLeastIntervalMs = 20ULL * 3'600'000;
    return version.retention().until_ms() > before.until_ms() &&
           saturating_earlier_ms(txn.stamp_ms(), version.changed().retention_ms()) >=
               kLeastIntervalMs;
}

// Records when the tags or a lock were changed. The date rises with each change, even within one
// millisecond.
Result<void> date_change(const Txn& txn, FeedRecord::Kind kind, const proto::Retention& before,
                         proto::Version* version) {
    TRY_ASSIGN(const std::uint32_t level, load_level(txn));
    if (level < kHasSitesFrom || kind == FeedRecord::OBJECT_ACL) return {};
    proto::ChangeDates& dates = *version->mutable_changed();
    const auto after = [&txn](std::uint64_t ms) { return std::max(ms + 1, txn.stamp_ms()); };
    if (kind == FeedRecord::OBJECT_TAGS) dates.set_tags_ms(after(dates.tags_ms()));
    if (kind == FeedRecord::LEGAL_HOLD) dates.set_hold_ms(after(dates.hold_ms()));
    if (kind != FeedRecord::RETENTION) return {};
    dates.set_retention_ms(after(dates.retention_ms()));
    if (version->retention().until_ms() < before.until_ms()) {
        dates.set_shortened_ms(dates.retention_ms());
    }
    return {};
}

}  // namespace

Result<void> KeyVersions::load() {
    TRY_ASSIGN(null_, txn_->load<proto::Version>(row_of(VersionId{})));
    if (!is_null_newest() && counters_->versioning() != proto::VERSIONING_NEVER) {
        TRY_ASSIGN(const auto current, txn_->load<proto::Current>(current_row(bucket_, *key_)));
        if (current) shown_ = version_of(*current);
    }
    was_present_ = present() != nullptr;
    present_bytes_ = was_present_ ? present()->size() : 0;
    return {};
}

const proto::Version* KeyVersions::present() const {
    if (shown_) return &*shown_;
    return is_null_newest() && !null_->delete_marker() ? &*null_ : nullptr;
}

std::optional<VersionId> KeyVersions::present_id() const {
    if (present() == nullptr) return std::nullopt;
    return VersionId::from_bytes(present()->version_id()).value_or(VersionId{});
}

Result<void> KeyVersions::drop(const VersionId& id, const proto::Version& version, bool bypasses) {
    TRY(erase(id, version, bypasses));
    const auto kind =
        version.delete_marker() ? FeedRecord::MARKER_DELETED : FeedRecord::OBJECT_DELETED;
    record_version(*txn_, kind, bucket_, *key_, id, version)
        .set_bypassed_governance(is_locked(version, txn_->lock_ms(), false));
    return {};
}

Result<void> KeyVersions::erase(const VersionId& id, const proto::Version& version, bool bypasses) {
    // Every caller has checked the lock already, or knows that there is none.
    if (is_locked(version, txn_->lock_ms(), bypasses)) return Txn::contradiction(row_of(id));
    if (!version.delete_marker()) {
        // After a recovery to older metadata, a bucket with object lock is "held": it loses no
        // version.
        TRY_ASSIGN(const bool is_kept, is_held(*txn_, *counters_));
        if (is_kept) return Txn::contradiction(row_of(id));
    }
    TRY(kept_.record_removal(version, is_early_));
    TRY(count_versions(bucket_, *counters_, 0, 1));
    TRY(count_bytes(bucket_, *counters_, 0, version.size()));
    TRY(count_metadata(*txn_, *counters_, 0, metadata_bytes_of(*key_, version)));
    for (const auto& part : version.parts()) {
        TRY(drop_reference(*txn_, part, is_early_));
    }
    const std::string row = row_of(id);
    TRY(count_change(*txn_, bucket_, *counters_, {.row = row, .gone = share_of(version)}));
    txn_->erase(row);
    if (version.has_origin() && !id.is_zero()) {
        txn_->erase(origin_row(bucket_, *key_, name_of(version)));
    }
    // Both sites of a pairing (a primary cluster and its replica) have this version. A replicated
    // change of it may be withheld here, to wait for the operator's consent.
    if (version.pairing() != 0) {
        drop_shared(version.pairing(), counters_);
        TRY(forget_withheld(*txn_, bucket_, withheld_row(bucket_, *key_, name_of(version))));
    }
    if (counters_->has_replication()) {
        TRY(dequeue_version(*txn_, bucket_, *key_, version));
    }
    if (counters_->versioning() != proto::VERSIONING_NEVER) return {};
    TRY(cancel_checks_of_key(*txn_, bucket_, *key_, *counters_));
    if (!counters_->has_lifecycle()) return {};
    return txn_->attempt(
        [&](Txn& part) { return cancel_expiry_check(part, bucket_, *key_, version); });
}

Result<void> KeyVersions::drop_noncurrent(const proto::Version& version) {
    const auto id = VersionId::from_bytes(version.version_id());
    if (!id) return Txn::contradiction(row_of(VersionId{}));
    return id->is_zero() ? drop_null() : drop(*id, version, false);
}

Result<void> KeyVersions::schedule_checks(const proto::Version& newest, bool has_older) {
    if (!has_expiry(*counters_)) return {};
    return txn_->attempt(
        [&](Txn& part) { return schedule_for_newest(part, bucket_, *key_, newest, has_older); });
}

Result<void> KeyVersions::notify_uploads() {
    if (counters_->uploads() == 0) return {};
    return count_key_change(*txn_, bucket_, *key_);
}

Result<void> KeyVersions::drop_null() {
    if (!null_) return {};
    const proto::Version old = *std::exchange(null_, std::nullopt);
    return drop(VersionId{}, old, false);
}

Result<void> KeyVersions::store(const VersionId& id, const proto::Version& version,
                                const std::optional<proto::Version>& replaced) {
    TRY(count_versions(bucket_, *counters_, 1, 0));
    TRY(count_bytes(bucket_, *counters_, version.size(), 0));
    TRY(count_metadata(*txn_, *counters_, metadata_bytes_of(*key_, version), 0));
    add_shared(version.pairing(), counters_);
    std::string row = row_of(id);
    TRY(count_change(*txn_, bucket_, *counters_, {.row = row, .come = share_of(version)}));
    txn_->put(std::move(row), version);
    if (!version.delete_marker()) has_stored_object_ = true;
    if (counters_->has_replication()) {
        TRY(enqueue_new_version(*txn_, bucket_, *key_, version));
    }
    const auto kind = version.delete_marker() ? FeedRecord::MARKER_PUT : FeedRecord::OBJECT_PUT;
    FeedRecord& record = record_version(*txn_, kind, bucket_, *key_, id, version);
    if (replaced) record.set_replaced_ms(txn_->dates().date_of(first_made_stamp_of(*replaced)));
    if (replaced && replaced->delete_marker()) record.set_value(std::string(kReplacedMarker));
    return {};
}

Result<void> KeyVersions::put_newest(proto::Version* version) {
    // Version ids sort in commit order. The null version has no such id, so it stores its position
    // in `order`.
    const VersionId order = commit_order_id(txn_->stamp_ms(), txn_->index());
    version->set_modified_ms(txn_->date_ms());
    version->clear_noncurrent();
    version->clear_order();
    VersionId id{};
    std::optional<proto::Version> replaced;
    if (counters_->versioning() == proto::VERSIONING_ENABLED) {
        id = order;
        if (is_null_newest() && !base::simulator_injects(base::Bug::kNullMixUp)) {
            null_->set_noncurrent(true);
            txn_->put(row_of(VersionId{}), *null_);
        }
    } else {
        replaced = std::exchange(null_, std::nullopt);
        if (replaced) {
            TRY(erase(VersionId{}, *replaced, false));
        }
        version->set_order(std::string(order.view()));
    }
    version->set_version_id(std::string(id.view()));
    TRY(store(id, *version, replaced));
    TRY(schedule_checks(*version, counters_->versioning() != proto::VERSIONING_NEVER));
    if (was_present_ || !version->delete_marker()) {
        TRY(notify_uploads());
    }
    return show(*version);
}

// The listing has a row for an object, and none for a delete marker.
Result<void> KeyVersions::show(const std::optional<proto::Version>& newest) {
    const bool is_shown = newest && !newest->delete_marker();
    if (is_shown) {
        txn_->put(current_row(bucket_, *key_), current_of(*newest));
    } else {
        txn_->erase(current_row(bucket_, *key_));
    }
    count_current_bytes(*key_, present_bytes_, is_shown ? newest->size() : 0, counters_);
    return count_objects(bucket_, *counters_, is_shown ? 1 : 0, was_present_ ? 1 : 0);
}

CommandResult KeyVersions::add(proto::Version version) {
    TRY_ASSIGN(const auto unreachable, check_new_key(*txn_, *key_));
    if (unreachable) return *unreachable;
    version.clear_delete_marker();
    clear_history(&version);
    if (!version.has_retention()) {
        if (auto retention = default_retention(counters_->lock(), txn_->retention_start_ms())) {
            TRY_ASSIGN(const auto refusal, check_first_lock(*txn_, *counters_));
            if (refusal) return *refusal;
            TRY_ASSIGN(const auto settings, load_cluster_settings(*txn_));
            cut_to_limit(settings, txn_->retention_start_ms(), &*retention);
            *version.mutable_retention() = std::move(*retention);
        }
    }
    record_lock_start(version, *txn_);
    TRY(put_newest(&version));
    return answer_of_put(version);
}

Result<std::optional<proto::Version>> KeyVersions::uncover(const proto::Version& version,
                                                           const VersionId& place,
                                                           proto::Version newest) {
    const VersionId id = VersionId::from_bytes(newest.version_id()).value_or(VersionId{});
    const bool is_expiry = newest.is_of_lifecycle() && !newest.has_origin() && !id.is_zero();
    if (!is_expiry || version.delete_marker() || place.view() > id.view()) return newest;
    if (null_ && name_of(version).is_zero()) return newest;
    TRY_ASSIGN(auto below, newest_without(id));
    if (below && place_of(*below) > place.view()) return newest;
    // An import may only bring back the version that has expired here.
    if (!is_replica(version) && !(below && below->has_origin())) return newest;
    TRY_ASSIGN(const bool is_kept, kept_.has(newest));
    if (is_kept) return newest;
    TRY(drop(id, newest, false));
    return below;
}

CommandResult KeyVersions::insert(proto::Version version, const VersionId& place, bool is_current) {
    const VersionId name = name_of(version);
    const VersionId id = name.is_zero() ? VersionId{} : place;
    const bool is_versioned = counters_->versioning() != proto::VERSIONING_NEVER;
    std::optional<proto::Version> other;  // the newest of the others
    if (is_versioned) {
        TRY_ASSIGN(other, newest_without(id));
    }
    if (other && is_current) {
        TRY_ASSIGN(other, uncover(version, place, std::move(*other)));
    }
    const bool is_newest = !other || place.view() > place_of(*other);
    std::optional<proto::Version> replaced;
    if (name.is_zero()) {
        replaced = std::exchange(null_, std::nullopt);
        if (replaced) {
            TRY(erase(VersionId{}, *replaced, false));
        }
        version.set_order(std::string(place.view()));
        version.set_noncurrent(!is_newest);
    } else {
        txn_->put(origin_row(bucket_, *key_, name), std::string(place.view()));
        if (is_newest && is_null_newest()) {
            null_->set_noncurrent(true);
            txn_->put(row_of(VersionId{}), *null_);
        }
    }
    version.set_version_id(std::string(id.view()));
    // A restore protects its bucket only after the versions, which the window must keep too.
    if (counters_->is_protected() || version.restored_ms() != 0) {
        version.set_committed_ms(txn_->stamp_ms());
    }
    record_lock_start(version, *txn_);
    TRY(store(id, version, replaced));
    const proto::Version& newest = is_newest ? version : *other;
    TRY(schedule_checks(newest, other.has_value()));
    if ((is_newest || replaced) && (was_present_ || !newest.delete_marker())) {
        TRY(notify_uploads());
    }
    TRY(show(newest));
    return answer_of_put(version);
}

Result<void> KeyVersions::move_up(const proto::Version& version, const VersionId& place,
                                  const proto::Version& top) {
    const auto old_id = VersionId::from_bytes(version.version_id());
    if (!old_id) return Txn::contradiction(row_of(place));
    const VersionId id = old_id->is_zero() ? VersionId{} : place;
    const bool is_newest = place.view() > place_of(top);
    TRY_ASSIGN(const bool is_kept, kept_.has_moment_before(left_forgotten_place_ms(version)));
    if (is_kept) return {};
    proto::Version moved = moved_to(place, version);
    if (counters_->is_protected() || !moved.moved_ms().empty())
        moved.add_moved_ms(txn_->stamp_ms());
    moved.set_arrived_ms(txn_->stamp_ms());
    if (id.is_zero()) {
        moved.set_noncurrent(!is_newest);
    } else {
        const std::string from = row_of(*old_id);
        const std::string to = row_of(id);
        TRY(count_change(*txn_, bucket_, *counters_, {.row = from, .gone = share_of(version)}));
        TRY(count_change(*txn_, bucket_, *counters_, {.row = to, .come = share_of(moved)}));
        txn_->erase(from);
        txn_->put(origin_row(bucket_, *key_, name_of(moved)), std::string(place.view()));
        if (is_newest && null_) {
            null_->set_noncurrent(true);
            txn_->put(row_of(VersionId{}), *null_);
        }
    }
    txn_->put(row_of(id), moved);
    counters_->set_has_moved_versions(true);
    if (counters_->has_replication()) {
        TRY(dequeue_version(*txn_, bucket_, *key_, version));
        TRY(enqueue_new_version(*txn_, bucket_, *key_, moved));
        TRY(txn_->attempt(
            [&](Txn& part) { return flag_link_divergence(part, bucket_, *key_, top, moved); }));
    }
    TRY(schedule_checks(moved, true));
    if (!is_newest) return {};
    record_version(*txn_, FeedRecord::CLUSTER, bucket_, *key_, id, moved)
        .set_value(std::string(kMadeCurrent));
    TRY(notify_uploads());
    return show(moved);
}

Result<std::optional<proto::Version>> KeyVersions::newest() const {
    if (is_null_newest()) return null_;
    return newest_without(VersionId{});
}

CommandResult KeyVersions::hide(const std::string& owner, bool is_of_lifecycle) {
    Answer answer;
    if (counters_->versioning() == proto::VERSIONING_NEVER) {
        if (!null_) return answer;  // deleting what is not there succeeds
        TRY(drop_null());
        TRY(show(std::nullopt));
        TRY(notify_uploads());
        return answer;
    }
    TRY_ASSIGN(const auto unreachable, check_new_key(*txn_, *key_));
    if (unreachable) return *unreachable;
    proto::Version marker;
    marker.set_delete_marker(true);
    marker.set_owner(owner);
    marker.set_is_of_lifecycle(is_of_lifecycle);
    // A marker made by lifecycle counts as present at both sites, since the first (primary) site
    // makes its own.
    if (is_of_lifecycle) marker.set_pairing(counters_->pairing());
    TRY(put_newest(&marker));
    answer.set_delete_marker(true);
    answer.set_version_id(marker.version_id());
    answer.set_modified_ms(marker.modified_ms());
    return answer;
}

Result<std::optional<proto::Version>> KeyVersions::newest_without(const VersionId& but) const {
    const std::string prefix = version_prefix(bucket_, *key_);
    const std::string null_row = row_of(VersionId{});
    const std::string other_row = row_of(but);
    std::optional<proto::Version> newest;
    if (null_ && !but.is_zero()) newest = null_;
    TRY_ASSIGN(const auto rows, txn_->scan(prefix, after_prefix(prefix), kCandidates));
    for (const Txn::Row& row : rows) {
        if (row.key == null_row || row.key == other_row) continue;
        proto::Version version;
        if (!version.ParseFromString(row.value)) return Txn::contradiction(row.key);
        const bool is_null_newer = newest && newest->order() > version.version_id();
        if (!is_null_newer) newest = std::move(version);
        break;
    }
    return newest;
}

CommandResult KeyVersions::remove(const VersionId& id, const proto::Version& version,
                                  bool bypasses) {
    std::optional<proto::Version> next;
    if (counters_->versioning() != proto::VERSIONING_NEVER) {
        TRY_ASSIGN(next, newest_without(id));
    }
    if (was_present_ ? present_id() == id : next && !next->delete_marker()) {
        TRY(notify_uploads());
    }
    if (counters_->has_replication() && (!next || place_of(*next) < place_of(version))) {
        TRY(txn_->attempt(
            [&](Txn& part) { return flag_link_divergence(part, bucket_, *key_, version, next); }));
    }
    TRY(drop(id, version, bypasses));
    const auto next_id = next ? VersionId::from_bytes(next->version_id()) : std::nullopt;
    if (next && !next_id) return Txn::contradiction(row_of(id));
    if (next && next_id->is_zero() && next->noncurrent()) {
        next->clear_noncurrent();
        txn_->put(row_of(VersionId{}), *next);
    }
    TRY(show(next));
    if (next) {
        TRY(schedule_checks(*next, false));
    } else if (counters_->versioning() != proto::VERSIONING_NEVER) {
        TRY(cancel_checks_of_key(*txn_, bucket_, *key_, *counters_));
    }
    Answer answer = answer_about(version);
    answer.set_version_id(std::string(id.view()));
    answer.set_delete_marker(version.delete_marker());
    return answer;
}

Result<std::optional<proto::Version>> load_named(const Txn& txn, const BucketId& bucket,
                                                 const std::string& key, const VersionId& name) {
    TRY_ASSIGN(auto version, txn.load<proto::Version>(version_row(bucket, key, name)));
    if (name.is_zero() || (version && !version->has_origin())) return version;
    const std::string row = origin_row(bucket, key, name);
    TRY_ASSIGN(const auto stored, txn.get(row));
    if (!stored) return std::nullopt;
    const auto id = VersionId::from_bytes(*stored);
    if (!id) return Txn::contradiction(row);
    TRY_ASSIGN(version, txn.load<proto::Version>(version_row(bucket, key, *id)));
    if (!version || version->version_id() != *stored) return Txn::contradiction(row);
    return version;
}

CommandResult change_version(Txn& txn, const NamedVersion& named, FeedRecord::Kind kind,
                             const ChangeVersion& change) {
    const auto bucket = BucketId::from_bytes(named.bucket_id);
    if (!bucket || named.key.empty() || named.key.size() > kMaxKeyBytes) {
        return refuse(Answer::INVALID_REQUEST, "malformed bucket id or key");
    }
    TRY_ASSIGN(auto counters, load_counters(txn, *bucket));
    if (!counters) return refuse(Answer::NO_SUCH_BUCKET);
    std::optional<VersionId> id;
    if (named.version_id != nullptr) {
        id = VersionId::from_bytes(*named.version_id);
        if (!id) return refuse(Answer::INVALID_REQUEST, "malformed version id");
    } else {
        KeyVersions versions(&txn, *bucket, &named.key, &*counters);
        TRY(versions.load());
        id = versions.present_id();
        if (!id) return refuse(Answer::NO_SUCH_KEY);
    }
    TRY_ASSIGN(auto version, txn.load<proto::Version>(version_row(*bucket, named.key, *id)));
    if (!version) {
        TRY_ASSIGN(version, load_named(txn, *bucket, named.key, *id));
        if (version) id = VersionId::from_bytes(version->version_id()).value_or(*id);
    }
    if (!version || version->delete_marker()) return refuse(Answer::NO_SUCH_VERSION);
    const std::string row = version_row(*bucket, named.key, *id);
    const std::uint64_t bytes_before = metadata_bytes_of(named.key, *version);
    const VersionUsage share = share_of(*version);
    const proto::Retention retention = version->retention();
    std::optional<proto::Attributes> attributes;
    if (kind == FeedRecord::OBJECT_ACL ||
        (kind == FeedRecord::OBJECT_TAGS && counters->is_protected())) {
        attributes = attributes_of(*version);
    }
    if (auto refusal = change(*counters, *version)) return *refusal;
    if (attributes && counters->is_protected()) {
        TRY(record_attribute_change(txn, *bucket, *attributes, &*version));
    }
    if (attributes) {
        TRY(date_new_grants(txn, *attributes, &*version));
    }
    if (!counters->is_protected()) version->clear_past();
    if (is_routine_extension(txn, retention, *version)) txn.note_routine_extension();
    TRY(date_change(txn, kind, retention, &*version));
    TRY(supersede_withheld(txn, *bucket, named.key, *version, kind));
    if (counters->has_replication() && named.is_passed_on && kind != FeedRecord::OBJECT_ACL) {
        TRY(enqueue_change(txn, *bucket, named.key, &*version));
    } else if (counters->has_replication()) {
        TRY(enqueue_for_site(txn, *bucket, named.key, *version));
    }
    txn.put(row, *version);
    record_version(txn, kind, *bucket, named.key, *id, *version);
    if (counters->has_usage() && share != share_of(*version)) {
        TRY(count_change(txn, *bucket, *counters, {row, share, share_of(*version)}));
        TRY(put_counters(txn, *bucket, *counters));
    }
    if (const auto bytes = metadata_bytes_of(named.key, *version); bytes != bytes_before) {
        TRY(count_metadata(txn, *counters, bytes, bytes_before));
        TRY_ASSIGN(const auto too_much, put_counters_within_quotas(txn, *bucket, *counters));
        if (too_much && named.heeds_quotas) return *too_much;
    }
    if (has_expiry(*counters)) {
        TRY(txn.attempt(
            [&](Txn& part) { return schedule_for_changed(part, *bucket, named.key, *version); }));
    }
    return answer_about(*version);
}

void record_lock_start(proto::Version& version, const Txn& txn) {
    if (!txn.counts_lock_time()) return;  // older releases do not record this
    if (version.has_retention() && version.retention().since_ms() == 0) {
        version.mutable_retention()->set_since_ms(txn.retention_start_ms());
    }
    if (version.legal_hold() == proto::LEGAL_HOLD_ON && version.held_since_ms() == 0) {
        version.set_held_since_ms(txn.retention_start_ms());
    }
}

std::optional<Answer> check_lock(const proto::BucketCounters& counters,
                                 const proto::Version& version) {
    const bool has_hold = version.legal_hold() != proto::LEGAL_HOLD_NEVER;
    if (!version.has_retention() && !has_hold) return std::nullopt;
    if (!counters.has_lock()) return refuse(Answer::NO_OBJECT_LOCK);
    if (!version.has_retention() || is_valid(version.retention())) return std::nullopt;
    return refuse(Answer::INVALID_REQUEST, "malformed retention");
}

}  // namespace hamster::meta
