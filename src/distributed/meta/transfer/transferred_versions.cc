#include "meta/transfer/transferred_versions.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/assert.h"
#include "base/reached.h"
#include "meta/buckets/bucket_rows.h"
#include "meta/buckets/bypasses.h"
#include "meta/buckets/lock_refusal.h"
#include "meta/buckets/recovery_hold.h"
#include "meta/buckets/write_rules.h"
#include "meta/schema/held_buckets.h"
#include "meta/schema/level.h"
#include "meta/schema/limits.h"
#include "meta/schema/object_lock.h"
#include "meta/schema/old_levels.h"
#include "meta/schema/origin.h"
#include "meta/schema/retention_limit.h"
#include "meta/system/system_rows.h"
#include "meta/transfer/freshness.h"
#include "meta/transfer/from_site.h"
#include "meta/transfer/site_order.h"
#include "meta/view/feed_values.h"
#include "meta/view/view.h"

namespace hamster::meta {

namespace {

using Answer = proto::Answer;
using proto::FeedRecord;

// From this format level on, a replica that follows its older neighbour leaves room above itself.
constexpr std::uint32_t kSpacesReplicasFrom = 21;
constexpr int kMostPlacesTried = 1000;
constexpr int kMostNames = 16;
constexpr std::size_t kMostVersionsPassed = 1000;
constexpr unsigned kSpreadBits = 24;

bool comes_by_import(const proto::TransferInfo& transfer_info) {
    return transfer_info.origin().way() == proto::Origin::IMPORT;
}

// Returns the bucket's `Replicas` setting, which says what a sender may do; nullopt if the bucket
// accepts no replicas. An import needs no such setting.
Result<std::optional<proto::Replicas>> replica_permissions(
    const Txn& txn, const BucketId& bucket, const proto::TransferInfo& transfer_info) {
    if (comes_by_import(transfer_info)) return proto::Replicas();
    const std::string row = bucket_setting_row(bucket, proto::BucketSetting::kReplicas);
    TRY_ASSIGN(const auto setting, txn.load<proto::BucketSetting>(row));
    if (!setting) return std::nullopt;
    return setting->replicas();
}

Answer refuse_replicas() {
    return refuse(Answer::INVALID_BUCKET_STATE, "the bucket takes no replicas");
}

// Returns a refusal if a version with the same name exists and cannot be replaced.
Result<std::optional<Answer>> check_same_name(const Txn& txn, const TransferTarget& at,
                                              const proto::TransferInfo& transfer_info,
                                              std::uint64_t size) {
    const VersionId name = name_of_origin(transfer_info.origin().version());
    TRY_ASSIGN(const auto here, load_named(txn, at.bucket, at.key, name));
    if (!here) return std::nullopt;
    if (is_same_version(*here, transfer_info, size)) return refuse(Answer::ALREADY_THERE);
    if (!name.is_zero() || !here->has_origin() || !comes_by_import(transfer_info)) {
        return refuse(Answer::VERSION_DIFFERS);
    }
    if (is_locked(*here, txn.lock_ms(), false)) return refuse_locked(txn, *here);
    // Neither a bucket that is "held" after a recovery to older metadata, nor an undo window (which
    // keeps versions for a point-in-time restore), may lose the version.
    TRY_ASSIGN(const bool is_kept, is_held(txn, at.counters));
    if (is_kept) return refuse(Answer::OBJECT_LOCKED, std::string(kBucketIsHeld));
    TRY_ASSIGN(const bool is_in_window, at.versions.kept().has(*here));
    if (!is_in_window) return std::nullopt;
    TRY_ASSIGN(Answer refusal, at.versions.kept().refusal(*here));
    return refusal;
}

// Returns the sort position of the first version in `names` that exists here and sorts above
// `floor`.
Result<std::optional<VersionId>> place_of_first(
    const Txn& txn, const TransferTarget& at,
    const google::protobuf::RepeatedPtrField<std::string>& names,
    const std::optional<VersionId>& floor) {
    for (int i = 0; i < std::min(names.size(), kMostNames); ++i) {
        TRY_ASSIGN(const auto place, place_of_neighbour(txn, at, names[i]));
        if (place > floor) return place;
    }
    return std::nullopt;
}

// Returns a position one millisecond below `place`, which leaves space for versions that must later
// be inserted between the two.
VersionId well_below(const Txn& txn, const VersionId& place) {
    return commit_order_id(std::max<std::uint64_t>(uuid_ms(place.view()), 1) - 1, txn.index());
}

// Compares by date, then by id: a Hamster sender's ids are in the order of its versions.
bool is_later_than(const proto::Version& replica, const proto::TransferInfo& transfer_info) {
    return std::tuple(replica.modified_ms(), std::string_view(replica.origin().version())) >
           std::tuple(transfer_info.modified_ms(),
                      std::string_view(transfer_info.origin().version()));
}

// Whether the sender may have made the version itself: the timestamp in its id lies between its
// date and the time of the sender's report, `as_of`.
bool has_id_of_sender(const proto::Origin& origin, std::uint64_t date_ms, std::string_view as_of) {
    const auto id = VersionId::from_hex(origin.version());
    return id && as_of.size() == 32 && date_ms <= uuid_ms(id->view()) &&
           id->view() <= as_of.substr(16);
}

// After a sender has reset its dates, only its ids are still in the order of its versions.
bool is_later_replica(const proto::Version& replica, const proto::TransferInfo& transfer_info,
                      std::uint32_t level) {
    const bool has_ordered_ids =
        level >= kResetsDatesFrom && !is_of_other_timeline(replica, transfer_info) &&
        replica.as_of().starts_with(transfer_info.as_of().substr(0, 16)) &&
        has_id_of_sender(replica.origin(), replica.modified_ms(), replica.as_of()) &&
        has_id_of_sender(transfer_info.origin(), transfer_info.modified_ms(),
                         transfer_info.as_of());
    return has_ordered_ids ? replica.origin().version() > transfer_info.origin().version()
                           : is_later_than(replica, transfer_info);
}

// Whether `here` was written locally after `transfer_info`, in the same millisecond. This orders a
// version that was deleted here and is now sent back.
bool was_made_just_after(const proto::Version& here, const proto::TransferInfo& transfer_info) {
    const auto id = VersionId::from_hex(transfer_info.origin().version());
    return id && !here.has_origin() && here.modified_ms() == transfer_info.modified_ms() &&
           here.version_id() > id->view();
}

// Moves the requested position below all replicas that are later than `transfer_info`. The sender's
// scan of its bucket sends newer versions before older ones, so the named neighbours may not be
// here yet. And if the sender's clock is ahead, each version is placed by its arrival. So later
// replicas can lie below the requested position.
Result<PlaceHint> below_later_replicas(const Txn& txn, const TransferTarget& at,
                                       const proto::TransferInfo& transfer_info, PlaceHint hint) {
    const std::string end = after_prefix(version_prefix(at.bucket, at.key));
    std::string from = version_row(at.bucket, at.key, place_for(hint));
    const std::optional<VersionId> neighbour = hint.older;
    TRY_ASSIGN(const std::uint32_t level, load_level(txn));
    bool lacks_floor = false;
    for (std::size_t passed = 0; passed < kMostVersionsPassed; ++passed) {
        TRY_ASSIGN(const auto rows, txn.scan(from, end, 1));
        if (rows.empty()) break;
        proto::Version below;
        const bool is_read = below.ParseFromString(rows.front().value);
        const auto place = VersionId::from_bytes(below.version_id());
        if (!is_read || !place) return Txn::contradiction(rows.front().key);
        if (place->is_zero() || (neighbour && place->view() <= neighbour->view())) break;
        if (is_replica(below)
                ? is_later_replica(below, transfer_info, level)
                : level >= kHasSitesFrom && was_made_just_after(below, transfer_info)) {
            if (is_replica(below)) base::mark_test_coverage("meta.replica-placed-below-later-one");
            hint.by_date = well_below(txn, *place);
            hint.newer = place;
            hint.older = neighbour;
            lacks_floor = true;
        } else {
            if (std::exchange(lacks_floor, false)) hint.older = place;
            if (is_replica(below)) break;
        }
        from = rows.front().key + '\0';
    }
    return hint;
}

// Returns the position of the version directly below `newer`, if that is an older transferred
// version. An import that fetches what an earlier run has left out may not know its older neighbour
// here.
Result<std::optional<VersionId>> floor_below(const Txn& txn, const TransferTarget& at,
                                             const proto::TransferInfo& transfer_info,
                                             const VersionId& newer) {
    TRY_ASSIGN(const auto rows, txn.scan(version_row(at.bucket, at.key, newer) + '\0',
                                         after_prefix(version_prefix(at.bucket, at.key)), 1));
    if (rows.empty()) return std::nullopt;
    proto::Version below;
    if (!below.ParseFromString(rows.front().value)) return Txn::contradiction(rows.front().key);
    const auto place = VersionId::from_bytes(below.version_id());
    const bool is_older =
        place && !place->is_zero() && below.has_origin() && !is_later_than(below, transfer_info);
    return is_older ? place : std::nullopt;
}

// A Hamster source lists dates in whole seconds, but its version ids contain the millisecond. A
// point-in-time restore needs that precision.
std::uint64_t exact_date_ms(const proto::TransferInfo& transfer_info) {
    const auto id = VersionId::from_hex(transfer_info.origin().version());
    const bool has_date = id && uuid_ms(id->view()) / 1000 * 1000 == transfer_info.modified_ms();
    return has_date ? uuid_ms(id->view()) : transfer_info.modified_ms();
}

// Returns the highest position in use below `place`; zero if there is none.
Result<VersionId> place_in_use_below(const Txn& txn, const TransferTarget& at,
                                     const VersionId& place,
                                     const std::optional<proto::Version>& null) {
    TRY_ASSIGN(const auto rows, txn.scan(version_row(at.bucket, at.key, place) + '\0',
                                         after_prefix(version_prefix(at.bucket, at.key)), 1));
    proto::Version next;
    if (!rows.empty() && !next.ParseFromString(rows.front().value)) {
        return Txn::contradiction(rows.front().key);
    }
    std::string below = next.version_id();
    if (null && null->order() < place.view()) below = std::max(below, null->order());
    return VersionId::from_bytes(below).value_or(VersionId{});
}

Result<VersionId> place_of_imported(const Txn& txn, const TransferTarget& at, PlaceHint hint,
                                    const std::optional<proto::Version>& null) {
    // Spread versions of the same date apart, so that others fit between them. This is not done in
    // the present millisecond, whose higher positions belong to the writes of clients.
    const std::uint64_t date_ms = uuid_ms(hint.by_date.view());
    if (date_ms < txn.stamp_ms()) {
        const std::uint64_t index = std::min(txn.index().value, UINT64_MAX >> kSpreadBits);
        hint.by_date = commit_order_id(date_ms, base::LogIndex{index << kSpreadBits});
    }
    VersionId below;
    if (hint.newer) {
        TRY_ASSIGN(below, place_in_use_below(txn, at, *hint.newer, null));
    }
    return spaced_place_for(hint, below);
}

// Chooses the sort position (the "place", schema/origin.h) of a transferred version, from its date
// and the neighbours that the sender names. Returns nullopt if no position is free.
Result<std::optional<VersionId>> free_place(const Txn& txn, const TransferTarget& at,
                                            const proto::TransferInfo& transfer_info) {
    TRY_ASSIGN(const std::uint32_t level, load_level(txn));
    const std::uint64_t date_ms =
        level < kHasSitesFrom ? transfer_info.modified_ms() : exact_date_ms(transfer_info);
    const std::uint64_t stamp_ms = std::min(txn.dates().stamp_of(date_ms), txn.stamp_ms());
    PlaceHint hint{.by_date = commit_order_id(stamp_ms, txn.index()),
                   .latest = commit_order_id(txn.stamp_ms(), txn.index())};
    TRY_ASSIGN(hint.older, place_of_neighbour(txn, at, transfer_info.older()));
    const bool follows_older = hint.older.has_value();
    if (!hint.older) {
        TRY_ASSIGN(hint.older, place_of_first(txn, at, transfer_info.below(), std::nullopt));
    }
    TRY_ASSIGN(hint.newer, place_of_neighbour(txn, at, transfer_info.newer()));
    TRY_ASSIGN(const auto above, place_of_first(txn, at, transfer_info.above(), hint.older));
    if (above) {
        const VersionId ceiling =
            hint.newer && hint.newer > hint.older ? std::min(*hint.newer, *above) : *above;
        hint.newer = ceiling;
        if (hint.by_date >= ceiling) hint.by_date = well_below(txn, ceiling);
    }
    if (!comes_by_import(transfer_info)) {
        // More versions may be missing below `newer`. They come next, oldest first, and only five
        // of them would fit above a replica that lies directly below it.
        if (level >= kSpacesReplicasFrom && follows_older && hint.newer &&
            hint.newer > hint.older && hint.by_date >= *hint.newer) {
            hint.by_date = well_below(txn, *hint.newer);
        }
        TRY_ASSIGN(hint, below_later_replicas(txn, at, transfer_info, hint));
    } else if (level >= kHasSitesFrom && hint.newer && !hint.older) {
        TRY_ASSIGN(hint.older, floor_below(txn, at, transfer_info, *hint.newer));
        if (hint.older) base::mark_test_coverage("meta.import-fills-gap");
    }
    if (transfer_info.has_site()) {
        TRY_ASSIGN(hint, keep_current_on_top(txn, at, transfer_info, hint));
    }
    VersionId place = place_for(hint);
    if (level >= kLeavesRoomFrom && comes_by_import(transfer_info)) {
        TRY_ASSIGN(const auto null, txn.load<proto::Version>(version_row(at.bucket, at.key, {})));
        TRY_ASSIGN(place, place_of_imported(txn, at, hint, null));
    }
    return first_free_place(txn, at, place);
}

// Clients see the ETag and the checksum of the other store, however the bytes have arrived.
void take_digests(const proto::TransferInfo& transfer_info, proto::Version* version) {
    version->set_etag(transfer_info.etag());
    version->clear_checksum();
    if (transfer_info.has_checksum()) *version->mutable_checksum() = transfer_info.checksum();
    if (transfer_info.is_one_piece()) version->clear_multipart();
}

Result<void> record_external_id(Txn& txn, const TransferTarget& at) {
    TRY_ASSIGN(auto rows, load_bucket(txn, at.bucket));
    if (!rows) return Txn::contradiction(bucket_counters_row(at.bucket));
    rows->bucket.set_has_external_ids(true);
    txn.put(bucket_row(rows->bucket.name()), rows->bucket);
    at.counters.set_has_external_ids(true);
    return {};
}

// Applies the sender's tags and locks to one version, and builds the result.
class TransferredChangeApplier {
  public:
    // `txn` and `command` must outlive this object.
    TransferredChangeApplier(Txn* txn, const proto::UpdateTransferred* command,
                             const BucketId& bucket, proto::Version here,
                             const AllowedChanges& allowed)
        : txn_(txn),
          command_(command),
          bucket_(bucket),
          here_(std::move(here)),
          permissions_(allowed.permissions),
          freshness_(allowed.freshness) {}

    CommandResult run() {
        TRY(record_sender());
        TRY(apply_tags());
        TRY(apply_retention());
        TRY(apply_legal_hold());
        return answer_;
    }

  private:
    Result<void> change(FeedRecord::Kind kind, const std::function<void(proto::Version&)>& set) {
        const NamedVersion named{command_->bucket_id(), command_->key(), &here_.version_id(),
                                 comes_by_import(command_->transfer_info())};
        const auto apply = [&](const proto::BucketCounters&, proto::Version& version) {
            set(version);
            record_lock_start(version, *txn_);
            return std::optional<Answer>();
        };
        TRY_ASSIGN(const Answer changed, change_version(*txn_, named, kind, apply));
        if (changed.status() != Answer::OK)
            return Txn::contradiction(version_prefix(bucket_, command_->key()));
        answer_.set_ended(answer_.ended() + 1);
        return {};
    }

    Result<void> record_sender() {
        if (command_->transfer_info().as_of().empty()) return {};
        const auto id = VersionId::from_bytes(here_.version_id());
        if (!id) return Txn::contradiction(version_row(bucket_, command_->key(), name_of(here_)));
        proto::Version updated = here_;
        record_sender_state(command_->transfer_info(), command_->retention(), &updated);
        txn_->put(version_row(bucket_, command_->key(), *id), updated);
        return {};
    }

    Result<void> apply_tags() {
        const std::string tags = text_of(command_->tags());
        if (tags == text_of(here_.headers().tags())) return {};
        if (!freshness_.has_tags) return keep("the tags here are newer, and stay");
        TRY(change(FeedRecord::OBJECT_TAGS, [this](proto::Version& version) {
            *version.mutable_headers()->mutable_tags() = command_->tags();
        }));
        txn_->last_record().set_value(tags);
        txn_->last_record().set_is_removed(tags.empty());
        return {};
    }

    Result<void> apply_retention() {
        const proto::Retention& present = here_.retention();
        const proto::Retention* const wanted =
            command_->has_retention() ? &command_->retention() : nullptr;
        if (command_->retention().mode() == present.mode() &&
            command_->retention().until_ms() == present.until_ms()) {
            return {};
        }
        const bool may_shorten = permissions_.follows_unlocks() && freshness_.has_retention;
        if (!may_retain(here_, wanted, txn_->lock_ms(), may_shorten)) {
            return keep("the retention here is longer or stricter, and stays");
        }
        const bool is_bypass = !may_retain(here_, wanted, txn_->lock_ms(), false);
        HAMSTER_ASSERT(!is_bypass || may_shorten);  // no sender shortens a lock unless allowed
        const std::uint64_t since_ms =
            present.until_ms() > txn_->lock_ms() ? present.since_ms() : 0;
        TRY(change(FeedRecord::RETENTION, [&](proto::Version& version) {
            version.clear_retention();
            // Record the sender's state again, against the new retention. Older reports of a
            // shorter retention then count as outdated.
            if (!command_->transfer_info().as_of().empty())
                record_sender_state(command_->transfer_info(), command_->retention(), &version);
            if (wanted == nullptr) return;
            *version.mutable_retention() = *wanted;
            version.mutable_retention()->set_since_ms(since_ms);
        }));
        if (!is_bypass) return {};
        txn_->last_record().set_bypassed_governance(true);
        const std::string name(name_of(here_).view());
        return record_bypass(*txn_, {bucket_, permissions_.user_id(), command_->key(), name});
    }

    Result<void> apply_legal_hold() {
        const proto::LegalHold wanted = command_->legal_hold();
        if (wanted == here_.legal_hold()) return {};
        // A legal hold that the other store has never had was placed here.
        const bool may_lift = permissions_.follows_unlocks() && freshness_.has_hold &&
                              wanted == proto::LEGAL_HOLD_OFF;
        if (has_legal_hold(here_) && !may_lift) return keep("the legal hold here stays");
        if (wanted == proto::LEGAL_HOLD_NEVER) return {};
        return change(FeedRecord::LEGAL_HOLD, [wanted](proto::Version& version) {
            version.clear_held_since_ms();
            version.set_legal_hold(wanted);
        });
    }

    Result<void> keep(std::string_view why) {
        answer_.mutable_detail()->append(answer_.detail().empty() ? "" : "; ").append(why);
        return {};
    }

    Txn* txn_;
    const proto::UpdateTransferred* command_;
    const BucketId bucket_;
    const proto::Version here_;  // as it was before
    const proto::Replicas permissions_;
    const Freshness freshness_;
    Answer answer_;
};

}  // namespace

Result<std::optional<VersionId>> place_of_neighbour(const Txn& txn, const TransferTarget& at,
                                                    const std::string& name) {
    const auto id = VersionId::from_bytes(name);
    if (!id) return std::nullopt;
    TRY_ASSIGN(const auto version, load_named(txn, at.bucket, at.key, *id));
    // A null version that was written here is not the one that the other store means.
    if (!version || (id->is_zero() && !version->has_origin())) return std::nullopt;
    return VersionId::from_bytes(place_of(*version));
}

Result<std::optional<VersionId>> first_free_place(const Txn& txn, const TransferTarget& at,
                                                  VersionId place) {
    TRY_ASSIGN(const auto null, txn.load<proto::Version>(version_row(at.bucket, at.key, {})));
    for (int tried = 0; tried < kMostPlacesTried; ++tried) {
        TRY_ASSIGN(const bool is_taken, txn.exists(version_row(at.bucket, at.key, place)));
        if (!is_taken && (!null || null->order() != place.view())) return place;
        place = place_below(place);
    }
    return std::nullopt;
}

CommandResult add_transferred(Txn& txn, const TransferTarget& at, proto::Version version,
                              const proto::TransferInfo& transfer_info) {
    const bool is_bare = version.parts().empty() && !version.has_retention() &&
                         version.legal_hold() == proto::LEGAL_HOLD_NEVER &&
                         transfer_info.etag().empty();
    if (!is_valid(transfer_info) ||
        (version.delete_marker() ? !is_bare : transfer_info.etag().empty())) {
        return refuse(Answer::INVALID_REQUEST, "malformed foreign version");
    }
    const bool is_of_backup = transfer_info.is_restored() || transfer_info.is_new_version();
    if (is_of_backup && (!comes_by_import(transfer_info) || transfer_info.has_site())) {
        return refuse(Answer::INVALID_REQUEST, "a replica cannot come from a backup");
    }
    if (transfer_info.is_new_version()) {
        if (version.delete_marker()) return refuse(Answer::INVALID_REQUEST, "it has no content");
        take_digests(transfer_info, &version);
        return at.versions.add(std::move(version));
    }
    TRY_ASSIGN(const auto permissions, replica_permissions(txn, at.bucket, transfer_info));
    if (!permissions) return refuse_replicas();
    return place_transferred(txn, at, std::move(version), transfer_info, false);
}

CommandResult place_transferred(Txn& txn, const TransferTarget& at, proto::Version version,
                                const proto::TransferInfo& transfer_info, bool is_accepted) {
    const std::string& id = transfer_info.origin().version();
    if (at.counters.versioning() == proto::VERSIONING_NEVER &&
        (!id.empty() || version.delete_marker())) {
        return refuse(Answer::INVALID_BUCKET_STATE, "the bucket has no versioning");
    }
    TRY_ASSIGN(const auto unreachable, check_new_key(txn, at.key));
    if (unreachable) return *unreachable;
    TRY_ASSIGN(const auto refusal, check_same_name(txn, at, transfer_info, version.size()));
    if (refusal) return *refusal;
    TRY_ASSIGN(const auto place, free_place(txn, at, transfer_info));
    if (!place) return refuse(Answer::INVALID_REQUEST, "too many versions have the same date");

    clear_history(&version);
    version.clear_order();
    version.clear_noncurrent();
    version.clear_held_since_ms();
    if (version.has_retention()) version.mutable_retention()->clear_since_ms();
    if (transfer_info.has_site()) {
        TRY_ASSIGN(const bool enters,
                   admit_from_site(txn, at, transfer_info, is_accepted, &version));
        if (!enters) return Answer{};
    }
    *version.mutable_origin() = transfer_info.origin();
    record_sender_state(transfer_info, version.retention(), &version);
    if (!comes_by_import(transfer_info)) version.set_arrived_ms(txn.stamp_ms());
    version.set_modified_ms(transfer_info.modified_ms());
    if (transfer_info.is_restored()) version.set_restored_ms(txn.date_ms());
    take_digests(transfer_info, &version);
    if (!at.counters.has_external_ids() && is_external_id(id)) {
        TRY(record_external_id(txn, at));
    }
    TRY_ASSIGN(const std::uint32_t level, load_level(txn));
    const bool is_current = level >= kHasSitesFrom && transfer_info.newer().empty();
    return at.versions.insert(std::move(version), *place, is_current);
}

CommandResult apply_update_transferred(Txn& txn, const proto::UpdateTransferred& command) {
    const auto bucket = BucketId::from_bytes(command.bucket_id());
    const proto::TransferInfo& transfer_info = command.transfer_info();
    if (!bucket || command.key().empty() || command.key().size() > kMaxKeyBytes ||
        !is_valid(transfer_info) || static_cast<std::size_t>(command.tags_size()) > kMaxTags ||
        !proto::LegalHold_IsValid(command.legal_hold())) {
        return refuse(Answer::INVALID_REQUEST, "malformed foreign version");
    }
    TRY_ASSIGN(const auto counters, load_counters(txn, *bucket));
    if (!counters) return refuse(Answer::NO_SUCH_BUCKET);
    TRY_ASSIGN(auto permissions, replica_permissions(txn, *bucket, transfer_info));
    if (!permissions) return refuse_replicas();
    const VersionId name = name_of_origin(transfer_info.origin().version());
    TRY_ASSIGN(auto here, load_named(txn, *bucket, command.key(), name));
    if (!here) return refuse(Answer::NO_SUCH_VERSION);
    if (here->etag() != transfer_info.etag()) return refuse(Answer::VERSION_DIFFERS);
    const bool changes_nothing = here->delete_marker() || is_outdated(*here, transfer_info);
    if (changes_nothing && !transfer_info.has_site()) return Answer{};

    // A sender never unlocks a version that was written here.
    if (!here->has_origin()) permissions->clear_follows_unlocks();
    proto::Version wanted;
    if (command.has_retention()) *wanted.mutable_retention() = command.retention();
    wanted.set_legal_hold(command.legal_hold());
    if (auto refusal = check_lock(*counters, wanted)) return *refusal;
    TRY_ASSIGN(const auto too_long, check_retention(txn, *counters, command.retention()));
    if (too_long && !adds_nothing(*here, command.retention())) return *too_long;
    if (transfer_info.has_site()) {
        TRY_ASSIGN(Answer answer,
                   apply_site_change(txn, *bucket, command, std::move(*here), false));
        TRY(apply_site_order(txn, *bucket, command.key(), transfer_info));
        return answer;
    }
    const AllowedChanges allowed{std::move(*permissions), freshness_of(*here, transfer_info)};
    return apply_transferred_change(txn, *bucket, command, std::move(*here), allowed);
}

CommandResult apply_transferred_change(Txn& txn, const BucketId& bucket,
                                       const proto::UpdateTransferred& command, proto::Version here,
                                       const AllowedChanges& allowed) {
    return TransferredChangeApplier(&txn, &command, bucket, std::move(here), allowed).run();
}

}  // namespace hamster::meta
