// Adds and removes the versions of one object key, and keeps the listing row of the newest version
// and the bucket's counters consistent with them. Every change of a version passes through here, so
// this also writes its record in the change feed (the source of the audit log and of events), and
// queues it for replication. Rows: docs/formats/keyspace.md. Private to apply, the Raft state
// machine.
//
// What happens to an old version depends on the bucket's versioning. Never enabled: the null
// version is the only one, and is replaced. Enabled: each write makes a new version. Suspended: a
// write replaces the null version, and the others stay.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "base/ids.h"
#include "base/result.h"
#include "meta/buckets/kept_versions.h"
#include "meta/schema/keyspace.h"
#include "meta/txn/command_result.h"
#include "meta/txn/txn.h"
#include "proto/commands.pb.h"

namespace hamster::meta {

class KeyVersions {
  public:
    // All arguments must outlive this object. The caller stores the counters.
    KeyVersions(Txn* txn, const BucketId& bucket, const std::string* key,
                proto::BucketCounters* counters)
        : txn_(txn),
          bucket_(bucket),
          key_(key),
          counters_(counters),
          kept_(txn, bucket, key, counters) {}
    // Must be called first.
    Result<void> load();

    // Returns the version that preconditions are checked against: the newest one, with at least the
    // fields of its listing row. Null if there is none, or it is a delete marker. Valid until the
    // first change.
    [[nodiscard]] const proto::Version* present() const;
    // Returns the id of present(); nullopt if that is null.
    [[nodiscard]] std::optional<VersionId> present_id() const;
    // The newest version or marker, as it was before this command.
    [[nodiscard]] Result<std::optional<proto::Version>> newest() const;

    // Adds a new version, whose blob references were already taken. Returns the answer of a PUT.
    CommandResult add(proto::Version version);
    // Like add(), for a version from another store, at the sort position `place`: it need not be
    // the newest. It has its `origin` (how it came, and its id in that store) and its date already,
    // and gets no default retention. A null version replaces the existing one. `is_current`: it is
    // the current version in that store, so the expiration of an older one here must not hide it.
    CommandResult insert(proto::Version version, const VersionId& place, bool is_current);
    // Moves a version to a free, higher sort position. It keeps all that clients see of it: id,
    // date, bytes and locks. `top` is the newest version so far, and must be another one. It stays
    // where it is if its row would have to forget a place that the undo window needs: the last
    // days, to any moment of which a "protected" bucket can be restored.
    Result<void> move_up(const proto::Version& version, const VersionId& place,
                         const proto::Version& top);
    // A DELETE without a version id: removes the object, or adds a delete marker with this owner.
    CommandResult hide(const std::string& owner, bool is_of_lifecycle = false);
    // Deletes this version permanently, unless it is locked. The one below it may become the
    // newest. `bypasses` says that the caller may bypass GOVERNANCE mode, and has requested that.
    CommandResult remove(const VersionId& id, const proto::Version& version, bool bypasses);
    // Permanently deletes a noncurrent version that is not locked.
    Result<void> drop_noncurrent(const proto::Version& version);
    // Whether add() or insert() has stored a version that is no delete marker.
    [[nodiscard]] bool has_stored_object() const { return has_stored_object_; }
    // The versions that the bucket's undo window keeps. Callers must not remove these.
    KeptVersions& kept() { return kept_; }
    // The operator lets versions go although the window keeps them.
    void allow_early_removal() { is_early_ = true; }

  private:
    [[nodiscard]] bool is_null_newest() const { return null_ && !null_->noncurrent(); }
    // Makes it the newest: under an id of its own, or as the null version.
    Result<void> put_newest(proto::Version* version);
    // Writes, counts and records a new version. `replaced` is the null version that it has
    // replaced.
    Result<void> store(const VersionId& id, const proto::Version& version,
                       const std::optional<proto::Version>& replaced);
    // Drops `newest` if it is a delete marker that a lifecycle rule put on a version below `place`:
    // the rule did not know of `version`. Returns the newest version that is left.
    Result<std::optional<proto::Version>> uncover(const proto::Version& version,
                                                  const VersionId& place, proto::Version newest);
    Result<void> drop_null();
    Result<void> drop(const VersionId& id, const proto::Version& version, bool bypasses);
    // Like drop(), without a feed record: that of the replacing version reports the removal.
    Result<void> erase(const VersionId& id, const proto::Version& version, bool bypasses);
    // Returns the newest version other than `but`; nullopt if there is none.
    Result<std::optional<proto::Version>> newest_without(const VersionId& but) const;
    // Updates the listing row and the bucket's count of objects for this newest version.
    Result<void> show(const std::optional<proto::Version>& newest);
    // Tells the key's unfinished uploads that its object was replaced or deleted.
    Result<void> notify_uploads();
    // Schedules the lifecycle checks. Unreadable rules never block a write.
    Result<void> schedule_checks(const proto::Version& newest, bool has_older);
    [[nodiscard]] std::string row_of(const VersionId& id) const {
        return version_row(bucket_, *key_, id);
    }

    Txn* txn_;
    const BucketId bucket_;
    const std::string* key_;
    proto::BucketCounters* counters_;
    KeptVersions kept_;
    bool is_early_ = false;
    bool has_stored_object_ = false;
    std::optional<proto::Version> null_;
    // the version in the listing row, unless it is the null one
    std::optional<proto::Version> shown_;
    // Whether present() was not null at load().
    bool was_present_ = false;
    std::uint64_t present_bytes_ = 0;  // its size then
};

// Identifies a version as a command does.
struct NamedVersion {
    const std::string& bucket_id;
    const std::string& key;
    const std::string* version_id;  // its internal or client-visible id; null: the newest
    bool is_passed_on = true;       // replication sends the change on
    bool heeds_quotas = false;
};
template <class Command>
NamedVersion version_named_by(const Command& command) {
    return {.bucket_id = command.bucket_id(),
            .key = command.key(),
            .version_id = command.has_version_id() ? &command.version_id() : nullptr,
            .heeds_quotas = true};
}
// Returns the version with this client-visible id (meta/schema/origin.h); nullopt if there is none.
Result<std::optional<proto::Version>> load_named(const Txn& txn, const BucketId& bucket,
                                                 const std::string& key, const VersionId& name);
// A callback that changes the attributes of a version, or returns a refusal.
using ChangeVersion =
    std::function<std::optional<proto::Answer>(const proto::BucketCounters&, proto::Version&)>;
CommandResult change_version(Txn& txn, const NamedVersion& named, proto::FeedRecord::Kind kind,
                             const ChangeVersion& change);

// Records since when a version has its locks, where that is not set yet.
void record_lock_start(proto::Version& version, const Txn& txn);
// Returns a refusal if a new version may not have the lock that it requests.
std::optional<proto::Answer> check_lock(const proto::BucketCounters& counters,
                                        const proto::Version& version);

}  // namespace hamster::meta
