#include "node/history/comparison.h"

#include <algorithm>
#include <utility>

#include "base/hash.h"
#include "feed/record_json.h"
#include "meta/schema/object_lock.h"
#include "meta/schema/origin.h"
#include "meta/view/feed.h"
#include "meta/view/named_versions.h"

namespace hamster::node {

using meta::View;
using proto::BucketSetting;
using proto::FeedRecord;

namespace {

constexpr std::size_t kMostEvents = 2'000'000;  // about 100 MB, and enough for the default feed
constexpr std::size_t kVersionsPerPage = 100;   // one may have 10,000 parts

base::BucketId id_of_bucket(const proto::Bucket& bucket) {
    return base::BucketId::from_bytes(bucket.bucket_id()).value_or(base::BucketId{});
}

std::uint64_t hash_of_event(std::uint64_t hash, std::initializer_list<std::string_view> words) {
    for (const std::string_view word : words) hash = base::xxh3_64(base::as_bytes(word), hash);
    return hash;
}

// A version's "name" is the id that clients see, and is zero for a null version. Null versions of
// one key differ in when they were made: in the date shown for their stamp, the cluster's
// timestamp.
std::string version_in_event(const base::VersionId& name, std::uint64_t made_ms) {
    return name.is_zero() ? std::to_string(made_ms) : name.hex();
}

std::string version_in_event(const View& current, const proto::Version& version) {
    return version_in_event(meta::name_of(version),
                            current.display_date_of_stamp(meta::first_made_stamp_of(version)));
}

// `hamster reset-dates` gives one date to all null versions that a wrong clock had dated.
bool is_unique_in_events(const View& current, const proto::Version& version) {
    const std::uint64_t stamp_ms = meta::first_made_stamp_of(version);
    return !meta::name_of(version).is_zero() ||
           current.display_date_of_stamp(stamp_ms + 1) != current.display_date_of_stamp(stamp_ms);
}

bool is_same_write(const proto::Version& a, const proto::Version& b) {
    return a.etag() == b.etag() && a.modified_ms() == b.modified_ms();
}

template <class Message>
bool are_equal_rows(const std::optional<Message>& a, const std::optional<Message>& b) {
    return a.value_or(Message()).SerializeAsString() == b.value_or(Message()).SerializeAsString();
}

// Whether the operator must redo this change by hand. Versions are found by comparing rows, and the
// cluster repeats its automatic changes by itself.
bool is_left_to_operator(const FeedRecord& record) {
    constexpr FeedRecord::Kind kOthers[] = {FeedRecord::CLUSTER,    FeedRecord::RECOVERED,
                                            FeedRecord::OBJECT_PUT, FeedRecord::SESSION,
                                            FeedRecord::RESTORE,    FeedRecord::SHARE};
    return record.cause() != proto::CAUSE_LIFECYCLE &&
           !std::ranges::contains(kOthers, record.kind());
}

// Whether the record is about a key, user or other entity whose permissions differ between
// `current` and `other`.
Result<bool> leaves_other_rights(const View& current, const View& other, const FeedRecord& record) {
    const std::string& name = record.subject();
    if (record.kind() == FeedRecord::KEY) {
        TRY_ASSIGN(const auto here, current.credential(name));
        TRY_ASSIGN(const auto there, other.credential(name));
        return here && !here->is_inactive() && !are_equal_rows(here, there);
    }
    if (record.kind() == FeedRecord::USER) {
        TRY_ASSIGN(const auto here, current.user_by_name(name));
        TRY_ASSIGN(const auto there, other.user_by_name(name));
        return here && !here->disabled() && !are_equal_rows(here, there);
    }
    if (record.kind() == FeedRecord::CLUSTER) {
        // A restore would make a missing master key anew, and that one would be enabled.
        TRY_ASSIGN(const auto here, current.master_key(name));
        TRY_ASSIGN(const auto there, other.master_key(name));
        return there && there->disabled() && !(here && here->disabled());
    }
    proto::Entity::Kind kind{};
    if (!proto::Entity::Kind_Parse(FeedRecord::Kind_Name(record.kind()), &kind)) return false;
    TRY_ASSIGN(const auto here, current.entity(kind, name));
    TRY_ASSIGN(const auto there, other.entity(kind, name));
    return here && !are_equal_rows(here, there);
}

// Returns the revocation that the record is part of, if it has lasted to the end of `other`.
Result<std::optional<iam::MissedRevocation>> revocation_in(const View& current, const View& other,
                                                           const FeedRecord& record) {
    using Kind = iam::MissedRevocation::Kind;
    const std::uint64_t at_ms = record.time_ms();
    if (record.kind() == FeedRecord::KEY) {
        TRY_ASSIGN(const auto here, current.credential(record.subject()));
        TRY_ASSIGN(const auto there, other.credential(record.subject()));
        if (!here || here->is_inactive()) return std::nullopt;
        if (there && !there->is_inactive() && there->created_ms() <= here->created_ms() &&
            there->secret_since_ms() <= here->secret_since_ms()) {
            return std::nullopt;
        }
        return iam::MissedRevocation{Kind::kKey, record.subject(), at_ms};
    }
    if (record.kind() != FeedRecord::USER) return std::nullopt;
    TRY_ASSIGN(const auto here, current.user_by_name(record.subject()));
    if (!here || here->disabled()) return std::nullopt;
    TRY_ASSIGN(const auto there,
               other.user(base::UserId::from_bytes(here->user_id()).value_or(base::UserId{})));
    if (there ? !there->disabled() : !record.is_removed()) return std::nullopt;
    return iam::MissedRevocation{Kind::kUser, here->user_id(), at_ms};
}

// Whether the version can be restored into `bucket` with its id and locks, without becoming
// readable by anybody else or expiring sooner.
Result<bool> is_as_safe_in(const View& current, const proto::Bucket& bucket, const View& other,
                           const OtherVersion& one) {
    const bool needs_versions =
        !meta::name_of(one.version).is_zero() || one.version.delete_marker();
    if (bucket.owner() != one.bucket.owner() || bucket.has_acls() != one.bucket.has_acls() ||
        (one.bucket.has_lock() && !bucket.has_lock()) ||
        (needs_versions && bucket.versioning() == proto::VERSIONING_NEVER)) {
        return false;
    }
    for (const auto kind : {BucketSetting::kPolicy, BucketSetting::kAcl,
                            BucketSetting::kPublicAccess, BucketSetting::kLifecycle}) {
        TRY_ASSIGN(const auto here, current.setting(id_of_bucket(bucket), kind));
        TRY_ASSIGN(const auto there, other.setting(id_of_bucket(one.bucket), kind));
        // Only a policy can be stricter than its absence.
        if ((here || kind == BucketSetting::kPolicy) && !are_equal_rows(here, there)) return false;
    }
    return true;
}

// Whether the second history has re-encoded a blob of the version, so that the two histories refer
// to different shards.
Result<bool> was_stored_anew(const View& current, const View& other,
                             const proto::Version& version) {
    for (const proto::Part& part : version.parts()) {
        const auto id = base::BlobId::from_bytes(part.blob_id());
        if (!id) continue;
        TRY_ASSIGN(const auto there, other.find_blob(*id));
        if (!there || there->id == *id) continue;
        TRY_ASSIGN(const auto here, current.find_blob(*id));
        if (here && here->id != there->id) return true;
    }
    return false;
}

}  // namespace

std::string recovery_bucket_of(const proto::Bucket& bucket) {
    constexpr std::size_t kMostOfName = 44;  // a bucket's name has at most 63 bytes
    std::string name = bucket.name().substr(0, kMostOfName);
    std::ranges::replace(name, '.', '-');
    return fmt::format("recovered-{}-{:08x}", name,
                       base::xxh3_64(base::as_bytes(bucket.bucket_id())) >> 32U);
}

std::string recovery_id_of(const proto::Version& version) {
    if (!meta::name_of(version).is_zero()) return meta::shown_id_of(version);
    return fmt::format("{:016x}{:016x}", version.modified_ms(),
                       base::xxh3_64(base::as_bytes(version.etag())));
}

// Returns the first feed sequence that the second history may not share with the current one.
Result<std::uint64_t> HistoryComparison::find_fork(const View& current) {
    TRY_ASSIGN(const auto ours, meta::feed_head(current));
    TRY_ASSIGN(const auto theirs, meta::feed_head(other_));
    if (!ours || !theirs) return 0;
    const auto is_shared = [&current,
                            first = ours->feed_hash_before()](const meta::FeedEntry& entry) {
        const auto same = meta::feed_entry(current, entry.record.sequence()).value_or(std::nullopt);
        return entry.row.feed_hash() == (same ? same->row.feed_hash() : first);
    };
    const auto is_early = [&is_shared, first = ours->first()](const meta::FeedEntry& entry) {
        return entry.record.sequence() < first || is_shared(entry);
    };
    TRY_ASSIGN(const auto last, meta::last_entry_where(other_, *theirs, is_early));
    if (last && is_shared(*last)) next_record_ = last->record.sequence() + 1;
    knows_all_events_ = next_record_ != 0 || ours->bytes_before() == 0;
    return next_record_;
}

Result<std::vector<iam::MissedRevocation>> HistoryComparison::revocations(const View& current) {
    TRY_ASSIGN(const std::uint64_t fork, find_fork(current));
    std::vector<iam::MissedRevocation> all;
    for (meta::FeedWalk walk(other_, fork);;) {
        TRY_ASSIGN(const auto entry, walk.next());
        if (!entry) return all;
        TRY_ASSIGN(auto one, revocation_in(current, other_, entry->record));
        if (one) all.push_back(std::move(*one));
    }
}

Result<void> HistoryComparison::begin(const View& current, admin::HistoryReport* report) {
    TRY_ASSIGN(const std::uint64_t fork, find_fork(current));
    // Changes of objects are counted separately, so that many deletes cannot push a revoked key out
    // of the list.
    std::size_t of_objects = 0;
    std::size_t of_others = 0;
    for (meta::FeedWalk walk(other_, fork);;) {
        TRY_ASSIGN(const auto entry, walk.next());
        if (!entry) return follow_feed(current);
        const FeedRecord& record = entry->record;
        TRY_ASSIGN(const bool differs, leaves_other_rights(current, other_, record));
        if (!differs && !is_left_to_operator(record)) continue;
        has_other_rights_ = has_other_rights_ || differs;
        ++report->change_count;
        if (++(record.key().empty() ? of_others : of_objects) > admin::HistoryReport::kMostListed)
            continue;
        TRY_ASSIGN(auto shown, admin::from_json<admin::AuditRecord>(feed::record_json(record)));
        report->changes.push_back(std::move(shown));
    }
}

// Reads the current feed from where the last call stopped, and keeps a hash of each removal and
// each change of a lock.
Result<void> HistoryComparison::follow_feed(const View& current) {
    TRY_ASSIGN(const auto head, meta::feed_head(current));
    if (!head) return {};
    TRY_ASSIGN(const auto position, meta::feed_position(current, *head, next_record_));
    if (position.missed > 0) knows_all_events_ = false;
    for (meta::FeedWalk walk(current, next_record_); events_.size() < kMostEvents;) {
        TRY_ASSIGN(const auto entry, walk.next());
        if (!entry) return {};
        add_event(entry->record);
        next_record_ = entry->record.sequence() + 1;
    }
    knows_all_events_ = false;
    return {};
}

void HistoryComparison::add_event(const FeedRecord& record) {
    const auto add = [&](Event event, std::string_view version = {}) {
        events_.insert(
            hash_of_event(std::to_underlying(event), {record.bucket(), record.key(), version}));
    };
    const base::VersionId name =
        record.origin_version().empty()
            ? base::VersionId::from_bytes(record.version_id()).value_or(base::VersionId{})
            : meta::name_of_origin(record.origin_version());
    const FeedRecord::Kind kind = record.kind();
    if (record.replaced_ms() != 0) add(Event::kRemoved, version_in_event({}, record.replaced_ms()));
    if (kind == FeedRecord::OBJECT_DELETED || kind == FeedRecord::MARKER_DELETED) {
        add(Event::kRemoved, version_in_event(name, record.made_ms()));
        add(Event::kKeyDeleted);
    } else if (kind == FeedRecord::RETENTION || kind == FeedRecord::LEGAL_HOLD) {
        add(kind == FeedRecord::RETENTION ? Event::kRetentionChanged : Event::kHoldChanged,
            version_in_event(name, record.made_ms()));
    } else if (kind == FeedRecord::BUCKET_DELETED) {
        add(Event::kBucketDeleted);
    }
}

bool HistoryComparison::has(Event event, std::string_view bucket, std::string_view key,
                            std::string_view version) const {
    return events_.contains(hash_of_event(std::to_underlying(event), {bucket, key, version}));
}

Result<std::optional<std::vector<OtherVersion>>> HistoryComparison::next_page(
    const View& current, const proto::Bucket& bucket) {
    TRY(follow_feed(current));
    meta::ListQuery query;
    query.limit = kVersionsPerPage;
    if (last_) query.after = last_->key;
    TRY_ASSIGN(auto page, other_.list_versions(id_of_bucket(bucket), query,
                                               last_.transform(meta::listing_marker_of)));
    if (page.entries.empty()) {
        last_.reset();
        return std::nullopt;
    }
    std::vector<OtherVersion> found;
    for (meta::VersionEntry& entry : page.entries) {
        OtherVersion one{bucket, entry.key, entry.version, ""};
        if (last_ && last_->key == entry.key) one.newer = meta::name_of(last_->version).view();
        last_ = std::move(entry);
        TRY_ASSIGN(const RestorePlan planned, decide(current, one));
        if (planned.kind != RestorePlan::Kind::kNothing) found.push_back(std::move(one));
    }
    return found;
}

Result<RestorePlan> HistoryComparison::plan(const View& current, const OtherVersion& one) {
    TRY(follow_feed(current));
    return decide(current, one);
}

// The bucket's old policy or ACL could grant access that was revoked since, but it could also deny
// access. So a bucket that has one is not recreated, neither with it nor without it.
Result<bool> HistoryComparison::may_create(const View& current, const proto::Bucket& bucket) const {
    TRY_ASSIGN(const auto here, current.bucket(bucket.name()));
    if (here || !knows_all_events_ || has(Event::kBucketDeleted, bucket.name()) ||
        has_other_rights_ || bucket.has_policy() || bucket.has_acls()) {
        return false;
    }
    const auto owner = base::UserId::from_bytes(bucket.owner()).value_or(base::UserId{});
    TRY_ASSIGN(const auto user, current.user(owner));
    return owner.is_zero() || user.has_value();
}

Result<RestorePlan> HistoryComparison::decide(const View& current, const OtherVersion& one) const {
    using enum RestorePlan::Kind;
    TRY_ASSIGN(const auto bucket, current.bucket(one.bucket.name()));
    std::optional<proto::Version> here;
    if (bucket) {
        TRY_ASSIGN(here, meta::named_version(current, id_of_bucket(*bucket), one.key,
                                             meta::name_of(one.version)));
    }
    // Unless a rule below allows more, the version is restored "apart": into a recovery bucket that
    // only root can read.
    RestorePlan planned{kApart};
    if (here && is_same_write(*here, one.version)) {
        TRY_ASSIGN(planned, plan_shared(current, one, *here));
        // Without object lock on the bucket, only a copy in the recovery bucket can get the lock.
        if (planned.kind == kLock && bucket && !bucket->has_lock()) planned = {kApart};
    } else if (is_unique_in_events(current, one.version) &&
               has(Event::kRemoved, one.bucket.name(), one.key,
                   version_in_event(current, one.version))) {
        planned = {kNothing};
    } else if (!bucket) {
        TRY_ASSIGN(const bool is_created, may_create(current, one.bucket));
        if (is_created) planned = {.kind = kInPlace, .is_key_unused = true};
    } else if (!here) {
        TRY_ASSIGN(planned, plan_missing(current, one, *bucket));
    }
    if (planned.kind == kNothing || planned.kind == kLock) return planned;
    if (planned.kind == kApart && one.version.delete_marker()) return RestorePlan();
    TRY_ASSIGN(const bool is_done, was_put_apart(current, one));
    return is_done ? RestorePlan() : planned;
}

// If the current history has changed a lock, its change wins, except over a COMPLIANCE retention.
Result<RestorePlan> HistoryComparison::plan_shared(const View& current, const OtherVersion& one,
                                                   const proto::Version& here) const {
    const auto was = [&](Event event) {
        return has(event, one.bucket.name(), one.key, version_in_event(current, here));
    };
    const proto::Retention& wanted = one.version.retention();
    RestorePlan planned{RestorePlan::Kind::kLock};
    planned.sets_hold = meta::has_legal_hold(one.version) && !meta::has_legal_hold(here) &&
                        !was(Event::kHoldChanged);
    if (wanted.until_ms() != here.retention().until_ms() ||
        wanted.mode() != here.retention().mode()) {
        TRY_ASSIGN(const View::Times times, current.times());
        // `lock_ms` is the clock that retention goes by.
        planned.extends_retention =
            wanted.until_ms() > times.lock_ms &&
            meta::may_retain(here, &wanted, times.lock_ms, false) &&
            (wanted.mode() == proto::RETENTION_COMPLIANCE || !was(Event::kRetentionChanged));
    }
    if (planned.sets_hold || planned.extends_retention) return planned;
    TRY_ASSIGN(const bool is_anew, was_stored_anew(current, other_, one.version));
    return RestorePlan{is_anew ? RestorePlan::Kind::kApartIfLost : RestorePlan::Kind::kNothing};
}

Result<RestorePlan> HistoryComparison::plan_missing(const View& current, const OtherVersion& one,
                                                    const proto::Bucket& bucket) const {
    const RestorePlan apart{RestorePlan::Kind::kApart};
    TRY_ASSIGN(const bool is_safe, is_as_safe_in(current, bucket, other_, one));
    if (!is_safe || !knows_all_events_ || has_other_rights_ ||
        has(Event::kBucketDeleted, bucket.name()) ||
        has(Event::kKeyDeleted, bucket.name(), one.key)) {
        return apart;
    }
    TRY_ASSIGN(const auto newest, current.newest(id_of_bucket(bucket), one.key));
    if (!newest) return RestorePlan{.kind = RestorePlan::Kind::kInPlace, .is_key_unused = true};
    // The key may hold other versions of this history, which were restored before this one.
    TRY_ASSIGN(const auto there, meta::named_version(other_, id_of_bucket(one.bucket), one.key,
                                                     meta::name_of(*newest)));
    const bool is_restored = newest->origin().source() == meta::kRestoredSource && there &&
                             there->origin().source() != meta::kRestoredSource;
    return is_restored ? RestorePlan{RestorePlan::Kind::kInPlace} : apart;
}

Result<bool> HistoryComparison::was_put_apart(const View& current, const OtherVersion& one) const {
    const std::string bucket_name = recovery_bucket_of(one.bucket);
    const base::VersionId name = meta::name_of_origin(recovery_id_of(one.version));
    if (has(Event::kRemoved, bucket_name, one.key, version_in_event(name, 0))) return true;
    TRY_ASSIGN(const auto bucket, current.bucket(bucket_name));
    if (!bucket) return false;
    TRY_ASSIGN(const auto here, meta::named_version(current, id_of_bucket(*bucket), one.key, name));
    return here && is_same_write(*here, one.version);
}

}  // namespace hamster::node
