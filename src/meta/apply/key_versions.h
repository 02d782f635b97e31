// Changes the versions of one key, and keeps the listing row of the newest version and the counters
// of the bucket in step with them. Rows: docs/formats/keyspace.md. Private to apply.
//
// Every change of a version passes here, and so this makes their records for the feed, and
// notes what replication owes.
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
#include "meta/apply/apply_parts.h"
#include "meta/apply/txn.h"
#include "meta/schema/keyspace.h"
#include "proto/commands.pb.h"

namespace hamster::meta {

class KeyVersions {
  public:
    // All of them outlive it. The caller puts the counters.
    KeyVersions(Txn* txn, const BucketId& bucket, const std::string* key,
                proto::BucketCounters* counters)
        : txn_(txn), bucket_(bucket), key_(key), counters_(counters) {}
    // Before all else.
    Result<void> load();

    // What conditions are held against: the newest version, at least what its listing row has of
    // it. Null: there is none, or it is a delete marker. Until something is changed.
    [[nodiscard]] const proto::Version* present() const;
    // Its id; nullopt: as above.
    [[nodiscard]] std::optional<VersionId> present_id() const;
    // The newest version or marker, as it was before this command.
    [[nodiscard]] Result<std::optional<proto::Version>> newest() const;

    // A new version, whose blobs have been taken. Answers as a PUT does.
    Answered add(proto::Version version);
    // The same of one from another store, at this place: it need not be the newest. It has its
    // origin and its date already, and gets no default retention. A null version replaces the one
    // that is there. `is_current`: in that store, so that no expiry of an older one may hide it.
    Answered insert(proto::Version version, const VersionId& place, bool is_current);
    // Gives a version a free place higher up. It keeps all that clients see of it: id, date, bytes
    // and locks. `top` is the newest version so far, and another one.
    Result<void> move_up(const proto::Version& version, const VersionId& place,
                         const proto::Version& top);
    // A DELETE that names no version: the object goes, or gets a delete marker of this owner.
    Answered hide(const std::string& owner, bool is_of_lifecycle = false);
    // This version goes for good. The one below it may become the newest.
    // `bypasses`: as is_locked() takes it; what is locked stays.
    Answered remove(const VersionId& id, const proto::Version& version, bool bypasses);
    // The same of one that is not the newest, and is not locked.
    Result<void> drop_noncurrent(const proto::Version& version);

  private:
    [[nodiscard]] bool is_null_newest() const { return null_ && !null_->noncurrent(); }
    // Makes it the newest: under an id of its own, or as the null version.
    Result<void> put_newest(proto::Version* version);
    // Writes, counts and records a new version. `replaced`: the null version that has gone for it.
    Result<void> store(const VersionId& id, const proto::Version& version,
                       const std::optional<proto::Version>& replaced);
    // Drops `newest` if a lifecycle rule has put it on a version below `place`: the rule did not
    // know of `version`. Gives the newest one that is left.
    Result<std::optional<proto::Version>> uncover(const proto::Version& version,
                                                  const VersionId& place, proto::Version newest);
    Result<void> drop_null();
    Result<void> drop(const VersionId& id, const proto::Version& version, bool bypasses);
    // The same without a record: that of the version which replaces it says so.
    Result<void> erase(const VersionId& id, const proto::Version& version, bool bypasses);
    // The newest one that is left without `but`.
    Result<std::optional<proto::Version>> newest_without(const VersionId& but) const;
    Result<void> show(const std::optional<proto::Version>& newest);
    // For the uploads of the key: it gets another object, or loses the one it has.
    Result<void> tell_uploads();
    // When it may expire. Rules that cannot be read keep nobody from writing.
    Result<void> note(const proto::Version& newest, bool has_older);
    [[nodiscard]] std::string row_of(const VersionId& id) const {
        return version_row(bucket_, *key_, id);
    }

    Txn* txn_;
    const BucketId bucket_;
    const std::string* key_;
    proto::BucketCounters* counters_;
    std::optional<proto::Version> null_;
    std::optional<proto::Version> shown_;  // unless it is the null version
    bool was_present_ = false;
};

// As a command names it.
struct NamedVersion {
    const std::string& bucket_id;
    const std::string& key;
    const std::string* version_id;  // its id or its name; null: the newest
    bool is_passed_on = true;       // by replication
};
template <class Command>
NamedVersion version_named_by(const Command& command) {
    return {command.bucket_id(), command.key(),
            command.has_version_id() ? &command.version_id() : nullptr};
}
// The version that clients call so (meta/schema/origin.h); nullopt: there is none.
Result<std::optional<proto::Version>> load_named(const Txn& txn, const BucketId& bucket,
                                                 const std::string& key, const VersionId& name);
// Changes what a version says about itself, unless the change answers a refusal.
using ChangeVersion =
    std::function<std::optional<proto::Answer>(const proto::BucketCounters&, proto::Version&)>;
Answered change_version(Txn& txn, const NamedVersion& named, proto::FeedRecord::Kind kind,
                        const ChangeVersion& change);

// Notes since when a version has the locks that it has, if that is not known.
void note_lock(proto::Version& version, const Txn& txn);
// Whether a new version may have the lock that it asks for.
std::optional<proto::Answer> judge_lock(const proto::BucketCounters& counters,
                                        const proto::Version& version);

}  // namespace hamster::meta
