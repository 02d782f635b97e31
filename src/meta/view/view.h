// Typed queries over one snapshot of the metadata. All queries of one view see the same rows. Reads
// only; any thread; cheap to copy.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "base/result.h"
#include "kv/store.h"
#include "meta/schema/date_map.h"
#include "meta/schema/keyspace.h"
#include "meta/schema/layout.h"
#include "proto/raft.pb.h"
#include "proto/records.pb.h"

namespace hamster::meta {

struct CurrentEntry {
    std::string key;
    proto::Current current;
};
struct VersionEntry {
    std::string key;
    proto::Version version;
    bool is_latest = false;
};
// Where a listing goes on behind the entry, also when its version has gone by then: the version's
// id. That of the null version says nothing about its place, so below other versions it is its
// `order`.
VersionId marker_of(const VersionEntry& entry);
// Where a version stands among the others of its key: a later one has a larger place.
inline const std::string& place_of(const proto::Version& version) {
    const auto id = VersionId::from_bytes(version.version_id());
    return id && !id->is_zero() ? version.version_id() : version.order();
}
struct UploadEntry {
    std::string key;
    proto::Upload upload;
};

// One page of a listing. `prefixes` are common prefixes; entries and prefixes together count
// towards the limit. `truncated` with the position to go on from.
template <class Entry>
struct Page {
    std::vector<Entry> entries;
    std::vector<std::string> prefixes;
    bool truncated = false;
    // The last key or common prefix in this page: listing goes on after it (for a prefix: after
    // everything that starts with it).
    std::string last;
    bool last_is_prefix = false;
};

struct ListQuery {
    std::string prefix;
    std::string delimiter;         // may be several characters; empty: none
    std::string after;             // exclusive start key; empty: from the beginning
    bool after_is_prefix = false;  // skip all that starts with `after` too
    std::size_t limit = 1000;
    bool only_heads = false;  // of versions: without their further parts (outline.h)
};

// How a visited page ended; as in Page.
struct PageEnd {
    bool truncated = false;
    std::string last;
    bool last_is_prefix = false;
};
// Gets a listing row by row, without owning copies: what is passed is valid during the call only.
class CurrentVisitor {
  public:
    virtual ~CurrentVisitor() = default;
    virtual void on_key(std::string_view key, const proto::Current& current) = 0;
    virtual void on_prefix(std::string_view prefix) = 0;
};

// Also of a user that IAM has never touched.
proto::Entity entity_of(const proto::User& user);

class View {
  public:
    explicit View(std::shared_ptr<const kv::Snapshot> snapshot) : snapshot_(std::move(snapshot)) {}
    // All of it, for who compares replicas.
    [[nodiscard]] const kv::Snapshot& rows() const { return *snapshot_; }

    [[nodiscard]] Result<std::optional<proto::Bucket>> bucket(std::string_view name) const;
    // In name order, `owner` nullopt: all.
    [[nodiscard]] Result<std::vector<proto::Bucket>> buckets(std::optional<base::UserId> owner,
                                                             std::string_view prefix,
                                                             std::string_view after,
                                                             std::size_t limit) const;
    [[nodiscard]] Result<proto::BucketCounters> counters(const BucketId& bucket) const;
    // nullopt: nobody has set it.
    [[nodiscard]] Result<std::optional<proto::BucketSetting>> setting(
        const BucketId& bucket, proto::BucketSetting::SettingCase kind) const;

    // The newest version (it may be a delete marker); nullopt when the key has none.
    [[nodiscard]] Result<std::optional<proto::Version>> newest(const BucketId& bucket,
                                                               std::string_view key) const;
    [[nodiscard]] Result<std::optional<proto::Version>> version(const BucketId& bucket,
                                                                std::string_view key,
                                                                const VersionId& id) const;
    // Seeks past delimiters: cost grows with what is returned, not with what is skipped.
    [[nodiscard]] Result<Page<CurrentEntry>> list_current(const BucketId& bucket,
                                                          const ListQuery& query) const;
    // The same page as list_current(), straight from the store: the fast way to render one.
    [[nodiscard]] Result<PageEnd> visit_current(const BucketId& bucket, const ListQuery& query,
                                                CurrentVisitor& visitor) const;
    // Keys ascending, versions of a key newest first. `after_version`, a marker_of(), continues
    // inside `query.after`, unless that is a prefix.
    [[nodiscard]] Result<Page<VersionEntry>> list_versions(
        const BucketId& bucket, const ListQuery& query,
        std::optional<VersionId> after_version) const;
    // Keys ascending, uploads of a key by initiation. `after_upload` continues inside
    // `query.after`, unless that is a prefix.
    [[nodiscard]] Result<Page<UploadEntry>> list_uploads(
        const BucketId& bucket, const ListQuery& query,
        std::optional<base::UploadId> after_upload) const;
    [[nodiscard]] Result<std::optional<proto::Upload>> upload(const BucketId& bucket,
                                                              std::string_view key,
                                                              const base::UploadId& id) const;
    // Also of an upload that was completed a while ago. nullopt: there is none, or it began below
    // level 7.
    [[nodiscard]] Result<std::optional<proto::UploadStart>> upload_start(
        const BucketId& bucket, std::string_view key, const base::UploadId& id) const;
    // Part numbers > `after`, ascending.
    [[nodiscard]] Result<std::vector<proto::Part>> parts(const base::UploadId& upload,
                                                         std::uint32_t after,
                                                         std::size_t limit) const;

    // The live blob whose shards bear this id; for the id that a part names see find_blob().
    [[nodiscard]] Result<std::optional<proto::Blob>> blob(const base::BlobId& id) const;
    // The live blob that parts call `named`, also after it was re-encoded under another id.
    [[nodiscard]] Result<std::optional<BlobEntry>> find_blob(const BlobId& named) const;
    // Live blobs of a partition in id order, after `after`.
    [[nodiscard]] Result<std::vector<BlobEntry>> blobs_of(std::uint16_t partition,
                                                          std::optional<BlobId> after,
                                                          std::size_t limit) const;
    // Live blobs with a missing slot in id order, after `after`. Rows that cannot be read are left
    // out: who repairs or collects must get past them.
    [[nodiscard]] Result<std::vector<BlobEntry>> degraded(std::optional<BlobId> after,
                                                          std::size_t limit) const;
    // The same of live blobs that are to be widened.
    [[nodiscard]] Result<std::vector<BlobEntry>> narrowed(std::optional<BlobId> after,
                                                          std::size_t limit) const;
    // The same of live blobs whose loss is accepted.
    [[nodiscard]] Result<std::vector<BlobEntry>> lost_blobs(std::optional<BlobId> after,
                                                            std::size_t limit) const;
    // What was done about a version that was lost; nullopt: nothing.
    [[nodiscard]] Result<std::optional<proto::Loss>> loss(const BucketId& bucket,
                                                          std::string_view key,
                                                          const VersionId& id) const;
    // The same of all versions of a bucket, or of all buckets that there ever were, behind the
    // `place` of another one.
    struct LossEntry {
        std::string place;
        proto::Loss loss;
    };
    [[nodiscard]] Result<std::vector<LossEntry>> losses(std::optional<BucketId> bucket,
                                                        const std::string& after,
                                                        std::size_t limit) const;
    // What geometries blobs have, by k and m. Empty before the layout has a row: nobody counts yet.
    // Whether all blobs are counted by geometry; else geometries() knows of none.
    [[nodiscard]] Result<bool> counts_blobs() const;
    [[nodiscard]] Result<std::vector<GeometryEntry>> geometries() const;
    // Never absent: first_layout() without a row.
    [[nodiscard]] Result<proto::Layout> layout() const;
    // first_places() without a row: the founder, or zeros when there is none yet. partition < 4096.
    [[nodiscard]] Result<PartitionPlaces> places(std::uint16_t partition) const;
    // The same of the partitions from `first` to before `end`, at a fraction of the cost.
    [[nodiscard]] std::vector<Result<PartitionPlaces>> places_of(std::uint16_t first,
                                                                 std::uint16_t end) const;
    struct GarbageEntry {
        base::BlobId blob;
        proto::Garbage garbage;
    };
    // Garbage rows in blob id order, after `after`; as above without those that cannot be read.
    [[nodiscard]] Result<std::vector<GarbageEntry>> garbage(std::optional<base::BlobId> after,
                                                            std::size_t limit) const;
    // The same of one partition, oldest first, as far as it became garbage before `before_ms`,
    // behind `after`. Without what became garbage below level 4.
    [[nodiscard]] Result<std::vector<GarbageEntry>> old_garbage(
        std::uint16_t partition, std::uint64_t before_ms, const std::optional<GarbageEntry>& after,
        std::size_t limit) const;
    // When something is to be looked at next because it may have expired; nullopt: nothing is.
    [[nodiscard]] Result<std::optional<std::uint64_t>> next_due() const;
    // True when the blob whose shards bear this id has a row, as live or as garbage. The name of
    // a blob that was re-encoded is no such id any more.
    [[nodiscard]] Result<bool> knows_blob(const base::BlobId& id) const;

    [[nodiscard]] Result<std::optional<proto::Credential>> credential(
        std::string_view access_key_id) const;
    // Temporary keys of a caller (empty: of all) that have not ended by then, or only just.
    [[nodiscard]] Result<std::uint64_t> sessions_of(std::string_view caller,
                                                    std::uint64_t now_ms) const;
    // All but the temporary ones, in id order.
    [[nodiscard]] Result<std::vector<proto::Credential>> lasting_credentials() const;
    // The same of one user. It reads those of all users: not for a loop.
    [[nodiscard]] Result<std::vector<proto::Credential>> credentials_of(base::UserId user) const;
    [[nodiscard]] Result<std::optional<proto::User>> user(const base::UserId& id) const;
    [[nodiscard]] Result<std::optional<proto::User>> user_by_name(std::string_view name) const;
    [[nodiscard]] Result<std::vector<proto::User>> users() const;
    // Users, groups, roles, policies and providers. The case of a name does not count; but older
    // users may differ in nothing else, and then the exact one is found.
    [[nodiscard]] Result<std::optional<proto::Entity>> entity(proto::Entity::Kind kind,
                                                              std::string_view name) const;
    // Not of users.
    [[nodiscard]] Result<std::optional<proto::Entity>> entity_by_id(std::string_view id) const;
    [[nodiscard]] Result<std::vector<proto::Entity>> entities(proto::Entity::Kind kind) const;
    [[nodiscard]] Result<std::size_t> count_entities(proto::Entity::Kind kind) const;
    // For ChangeAccess.
    [[nodiscard]] Result<std::string> access_revision() const;
    // What seals the keys of bodies. In name order; the cluster's own one has none and is first.
    [[nodiscard]] Result<std::vector<proto::MasterKey>> master_keys() const;
    [[nodiscard]] Result<std::optional<proto::MasterKey>> master_key(std::string_view name) const;
    // Whether all bodies are encrypted; nullopt: nobody has decided yet.
    [[nodiscard]] Result<std::optional<proto::ClusterEncryption>> encryption() const;
    [[nodiscard]] Result<proto::ClusterInfo> cluster() const;
    [[nodiscard]] Result<proto::ClusterSettings> settings() const;

    // The members, in id order; at most kMaxNodes.
    [[nodiscard]] Result<std::vector<proto::Node>> nodes() const;
    [[nodiscard]] Result<std::optional<proto::Node>> node(const NodeId& id) const;
    [[nodiscard]] Result<std::optional<proto::Node>> node_by_name(std::string_view name) const;
    // Whether the id was a member's once and is not any more.
    [[nodiscard]] Result<bool> is_removed(const NodeId& id) const;
    struct RemovedEntry {
        NodeId id;
        proto::RemovedNode node;
    };
    [[nodiscard]] Result<std::vector<RemovedEntry>> removed_nodes() const;
    // Blobs whose holder is the node, live and garbage; 0 of any node before the trust is founded.
    [[nodiscard]] Result<std::uint64_t> blobs_held(const NodeId& id) const;
    // In id order; at most kMaxTokens, expired and used ones among them.
    [[nodiscard]] Result<std::vector<proto::JoinToken>> tokens() const;
    [[nodiscard]] Result<std::optional<proto::JoinToken>> token(const TokenId& id) const;
    [[nodiscard]] Result<std::optional<proto::Trust>> trust() const;
    // The one that seals what is new; without a row the first one, which has no mark.
    [[nodiscard]] Result<proto::ClusterSecret> cluster_secret() const;
    // What is being replaced.
    [[nodiscard]] Result<std::optional<proto::Rotation>> rotation() const;
    // A secret that is still sealed under another cluster secret, and what it is sealed for.
    struct OldSecret {
        std::string sealed;
        std::string context;
    };
    // Of the next rows that ResealSecrets will pass: all of a row, or nothing.
    [[nodiscard]] Result<std::vector<OldSecret>> old_secrets(const proto::Rotation& rotation) const;
    // Who takes part in consensus; nullopt until the group has written it.
    [[nodiscard]] Result<std::optional<proto::Membership>> membership() const;
    // Cluster time, and the time by which locks end, after the last entry.
    struct Times {
        std::uint64_t stamp_ms = 0;
        std::uint64_t lock_ms = 0;
        std::uint64_t changed_ms = 0;  // of the last change of an object; 0 below level 7
        DateMap dates = {};
    };
    [[nodiscard]] Result<Times> times() const;
    // The date of a stamp, to show it. If the row of times cannot be read, it is the stamp itself.
    [[nodiscard]] std::uint64_t shown_date(std::uint64_t stamp_ms) const;
    // Who got past governance mode in the bucket.
    struct BypassEntry {
        base::UserId by;
        proto::Bypass bypass;
    };
    [[nodiscard]] Result<std::vector<BypassEntry>> bypasses(const BucketId& bucket) const;
    // When the operator let versions of the bucket be removed again, oldest first.
    [[nodiscard]] Result<std::vector<proto::BucketRelease>> releases(const BucketId& bucket) const;
    // Without `newest`: the cluster knows of no backup of its metadata.
    [[nodiscard]] Result<proto::BackupState> backup_state() const;
    // What the cluster is at; kFirstLevel and no release without a row.
    [[nodiscard]] Result<proto::Level> level() const;
    // Each time that the metadata went back to an older state, or may have.
    [[nodiscard]] Result<proto::Recoveries> recoveries() const;
    // Rows that do not fit each other, as commands met them: how often so far, and the last time.
    struct Contradictions {
        std::uint64_t count = 0;
        proto::Contradiction last;
    };
    [[nodiscard]] Result<Contradictions> contradictions() const;

  private:
    std::shared_ptr<const kv::Snapshot> snapshot_;
};

}  // namespace hamster::meta
