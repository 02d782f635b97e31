// Builds and parses the keys of all rows (key-value pairs) in the ordered metadata store. The first
// byte of a key selects its table. The rows of a bucket are keyed by its id first, so that ranges
// could be split among several Raft groups. A function named ..._row() returns the key of a row.
// "Since level N" names the format level from which a table exists; be16, be32 and be64 are
// big-endian integers. Pure. Format: docs/formats/keyspace.md.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/ids.h"
#include "crypto/join_token.h"

namespace hamster::meta {

using base::BlobId;
using base::BucketId;
using base::NodeId;
using base::UploadId;
using base::UserId;
using base::VersionId;
using crypto::TokenId;

// The first byte of every key. Each comment gives the rest of the key -> the value, usually by its
// protobuf message.
enum class Table : unsigned char {
    kBucketByName = 'b',    // name -> Bucket
    kBucketById = 'i',      // bucket id -> name
    kBucketByOwner = 'o',   // user id | name -> bucket id
    kBucketsOwned = 'O',    // user id -> how many (be64); since level 7
    kBucketCounters = 'n',  // bucket id -> BucketCounters
    kOwnerUsage = 'H',      // user id -> Usage; since level 8
    kLockedBytes = 'l',     // hour (be64) | bucket id -> LockedBytes; since level 8
    kQuota = 'Q',           // QuotaOf | bucket id or user id -> Quota; since level 8
    kBucketSetting = 'S',   // bucket id | kind (be32) -> BucketSetting; since level 3
    kDue = 'E',             // due_ms (be64) | bucket id | Due | key -> Look; since level 5
    kBypass = 'y',          // bucket id | user id -> Bypass; since level 5
    kRelease = 'Y',         // bucket id | recoveries (be32) -> BucketRelease; since level 7
    kVersion = 'v',         // bucket id | escaped key | ~version id -> Version; the truth
    kCurrent = 'c',         // bucket id | key -> Current; derived
    kUpload = 'u',          // bucket id | escaped key | upload id -> Upload
    kUploadById = 'x',      // upload id -> bucket id | key; keeps upload ids unique
    kUploadWatch = 'W',     // bucket id | key -> UploadWatch; since level 7
    kPart = 'p',            // upload id | part number (be32) -> Part
    kFinishedUpload = 'f',  // upload id -> FinishedUpload
    kFinishedByTime = 'F',  // finished_ms (be64) | upload id -> nothing; expiry order
    kBlob = 'B',            // partition (be16) | blob id -> Blob
    kGarbage = 'g',         // partition (be16) | blob id -> Garbage
    kGarbageByAge = 'a',    // partition | since_ms (be64) | blob id -> nothing; since level 4
    kDegraded = 'D',        // partition | blob id -> nothing: a live blob with missing slots
    kNarrowed = '<',        // partition | blob id -> nothing: Blob.is_narrowed; since level 15
    kLostBlob = 'Z',        // partition | blob id -> nothing: its loss is accepted; since level 7
    kLoss = 'V',            // bucket id | escaped key | version id -> Loss; since level 7
    kAlias = 'A',           // partition | blob id that parts name -> the id it lies under now
    kGeometry = 'G',        // k (be16) | m (be16) -> GeometryCount; it exists while it is not 0
    kLayout = 'L',          // partition (be16) -> PartitionLayout
    kUser = 'U',            // user id -> User
    kUserByName = 'w',      // name -> user id
    kCredential = 'k',      // access key id -> Credential
    kMasterKey = 'K',       // name -> MasterKey; since level 5
    kEntity = 'P',          // kind | name in lower case -> Entity; no users; since level 6
    kEntityById = 'J',      // id -> its kEntity row; since level 6
    kSessionCounts = 'T',   // caller -> SessionCounts; no caller: of all; since level 7
    kEndedSession = 'X',    // until_ms (be64) | session id -> nothing; since level 9
    kFollowing = '=',       // Followed | name or id -> see there; since level 13
    kRequest = 'r',         // request id -> Answer; a request id starts with its time
    kNode = 'N',            // node id -> Node; the members
    kNodeByName = 'm',      // name -> node id
    kRemovedNode = 'R',     // node id -> RemovedNode; never a member again
    kBlobsHeld = 'h',       // node id -> BlobsHeld; it exists exactly while it is not 0
    kToken = 'j',           // token id -> JoinToken
    kFeed = 'e',            // sequence (be64) -> FeedRow; since level 11, as the next three
    kTarget = 't',          // name -> FeedTarget
    kCursor = 'C',          // name of a target -> FeedCursor
    kDelivery = 'q',        // name of a webhook | 0 | sequence (be64) -> Delivery
    kSiteBucket = '!',      // bucket id -> SiteBucket; these two since level 13
    kWithheld = '?',        // bucket id | escaped key | name -> Withheld
    kRestore = 'z',         // RestorePhase | bucket id -> Restore; since level 11
    kOrigin = 'd',          // bucket id | escaped key | name -> version id; these since level 12
    kLink = 'M',            // number (be64) -> Link
    kOwed = '+',            // link (be64) | escaped key | place -> Owed
    kTurn = '>',            // link (be64) | Lane | ticket (be64) -> Turn
    kImport = 'I',          // ~number (be64) -> Import; the newest first
    kReport = '#',          // import (be64) | 'b' | name -> ImportBucket; | 'f' | be64 -> Finding
    kRemote = '~',          // name -> Remote
    kSystem = 's',          // "applied" -> Applied, "cluster" -> ClusterInfo,
                            // "finished" -> the kFinishedByTime row to go on from,
                            // "trust" -> Trust, "membership" -> Membership,
                            // "layout" -> Layout, "contradiction" -> Contradiction,
                            // "secret" -> ClusterSecret, "rotation" -> Rotation, "access" -> the
                            // revision, "sessions" -> the kCredential row to go on from; level 6
                            // "usage" -> UsageProgress; level 8
                            // "feed" -> FeedHead; level 11
                            // "site" -> Site, "site-news" -> SiteNews; level 13
                            // "key-uses" -> since when they are noted (be64); level 14
};

// Order-preserving escape: 0x00 -> 0x00 0xFF, end -> 0x00 0x01, so that a key ends before any
// longer key that starts with it, whatever bytes follow.
std::string escape_key(std::string_view key);
// The same without the end: what the escaped forms of all keys that start with `prefix` start with.
std::string escape_prefix(std::string_view prefix);
// Reads one escaped key off the front of `row`; nullopt when malformed.
std::optional<std::string> unescape_key(std::string_view& row);

// The id of the version that log entry `index` commits: a UUIDv7 of its stamp whose next 64 free
// bits are the index. Byte order is commit order, within one millisecond too.
VersionId commit_order_id(std::uint64_t stamp_ms, base::LogIndex index);
// Returns a request id that apply accepts until kRequestMemoryMs after `stamp_ms`.
base::RequestId mint_request_id(std::uint64_t stamp_ms, const base::RequestId& random);
// The first 48 bits of a UUIDv7: ms since 1970.
std::uint64_t uuid_ms(std::string_view id);

// Marks a console session that was ended early, and would have lasted to `until_ms` at most.
std::string ended_session_row(std::uint64_t until_ms, std::string_view session_id);
std::string bucket_row(std::string_view name);
std::string bucket_id_row(const BucketId& bucket);
std::string bucket_owner_row(const UserId& owner, std::string_view name);
std::string buckets_of_owner(const UserId& owner);  // prefix
std::string buckets_owned_row(const UserId& owner);
std::string bucket_counters_row(const BucketId& bucket);
std::string owner_usage_row(const UserId& owner);
// `hour`: since 1970. The retention of these bytes has ended when this hour begins.
std::string locked_bytes_row(std::uint64_t hour, const BucketId& bucket);
enum class QuotaOf : unsigned char { kBucket = 'b', kUser = 'u' };
std::string quota_row(const BucketId& bucket);
std::string quota_row(const UserId& user);
// `kind`: the number of the field in BucketSetting.
std::string bucket_setting_row(const BucketId& bucket, std::uint32_t kind);
std::string settings_of_bucket(const BucketId& bucket);  // prefix
std::string bypass_row(const BucketId& bucket, const UserId& user);
std::string bypasses_of_bucket(const BucketId& bucket);  // prefix
std::string release_row(const BucketId& bucket, std::uint32_t recoveries);
std::string releases_of_bucket(const BucketId& bucket);  // prefix
// The versions of a key newest first. The null version (all zeros) has the last row, all ones, for
// good: it is replaced in place and found by one read. Its place in time is in its value.
std::string version_row(const BucketId& bucket, std::string_view key, const VersionId& version);
std::string version_prefix(const BucketId& bucket, std::string_view key);  // all versions of a key
std::string versions_of_bucket(const BucketId& bucket);                    // prefix
std::string current_row(const BucketId& bucket, std::string_view key);
std::string currents_of_bucket(const BucketId& bucket);  // prefix
// Of a row of versions or uploads.
struct KeyedRow {
    std::string key;
    std::string_view id;  // as stored; valid as long as the row
};
std::optional<KeyedRow> split_keyed_row(std::string_view row);
std::string upload_row(const BucketId& bucket, std::string_view key, const UploadId& upload);
std::string upload_prefix(const BucketId& bucket, std::string_view key);  // all uploads of a key
std::string uploads_of_bucket(const BucketId& bucket);                    // prefix
std::string upload_id_row(const UploadId& upload);
std::string upload_watch_row(const BucketId& bucket, std::string_view key);
std::string part_row(const UploadId& upload, std::uint32_t number);
std::string parts_of_upload(const UploadId& upload);  // prefix
std::string finished_upload_row(const UploadId& upload);
std::string finished_time_row(std::uint64_t finished_ms, const UploadId& upload);
// What a scheduled lifecycle check examines.
enum class Due : unsigned char {
    kBucket = 'b',  // the whole bucket, to schedule its checks; the key is empty
    kUploads = 'u',
    kVersions = 'v',
};
struct DueRow {
    std::uint64_t due_ms = 0;
    BucketId bucket;
    Due what = Due::kVersions;
    std::string key;
};
std::string due_row(const DueRow& due);
// nullopt: not such a row.
std::optional<DueRow> parse_due_row(std::string_view row);
std::string due_since(std::uint64_t due_ms);  // below every row that is due then or later
std::string blob_row(const BlobId& blob);
std::string garbage_row(const BlobId& blob);
std::string garbage_age_row(std::uint64_t since_ms, const BlobId& blob);
std::string garbage_of_partition(std::uint16_t partition);  // prefix: by age
// nullopt: not such a row.
std::optional<BlobId> blob_of_age_row(std::string_view row);
std::string blobs_of_partition(std::uint16_t partition);  // prefix: the live ones
std::string degraded_row(const BlobId& blob);
std::string narrowed_row(const BlobId& blob);
std::string lost_blob_row(const BlobId& blob);
std::string loss_row(const BucketId& bucket, std::string_view key, const VersionId& version);
std::string losses_of_bucket(const BucketId& bucket);  // prefix
std::string alias_row(const BlobId& named);
std::string layout_row(std::uint16_t partition);
struct Geometry {
    std::uint16_t k = 0;
    std::uint16_t m = 0;
    auto operator<=>(const Geometry&) const = default;
};
std::string geometry_row(Geometry geometry);
// nullopt: not such a row.
std::optional<Geometry> geometry_of_row(std::string_view row);
std::string user_row(const UserId& user);
std::string user_name_row(std::string_view name);
std::string credential_row(std::string_view access_key_id);
// The id of a temporary access key begins with this, which no other id does, and continues with its
// expiry time. So their rows lie together, and the expired ones come first.
inline constexpr std::string_view kTemporaryKey = "ASIA0";
std::string temporary_key_prefix(std::uint64_t expires_ms);
// `caller`: as in proto::KeySession; empty: all of them together.
std::string session_counts_row(std::string_view caller);
// `kind`: of proto::Entity. An empty name gives the prefix of the kind.
std::string entity_row(int kind, std::string_view name);
std::string entity_id_row(std::string_view id);
// The kinds of rows for replicating settings between sites (site_settings.h). Their values are the
// name of a bucket, Difference, HeardItem and FollowedMark. In following_row(), an empty name gives
// the prefix.
enum class SiteSettingsRow : unsigned char {
    kChangedBucket = 'c',
    kDifference = 'd',
    kHeard = 'h',
    kMark = 'm'
};
std::string following_row(SiteSettingsRow what, std::string_view name);
std::string master_key_row(std::string_view name);
std::string request_row(const base::RequestId& request);
// Below every request row minted at `minted_ms` or later.
std::string requests_since(std::uint64_t minted_ms);
std::string node_row(const NodeId& node);
std::string node_name_row(std::string_view name);
std::string removed_node_row(const NodeId& node);
std::string blobs_held_row(const NodeId& node);
std::string token_row(const TokenId& token);
std::string feed_row(std::uint64_t sequence);
std::string target_row(std::string_view name);
std::string cursor_row(std::string_view target);
std::string delivery_row(std::string_view webhook, std::uint64_t sequence);
std::string deliveries_of(std::string_view webhook);  // prefix
// A bucket has one of the two rows at most.
enum class RestorePhase : unsigned char { kEnded = 'e', kRunning = 'r' };
std::string restore_row(RestorePhase state, const BucketId& bucket);
std::string restores_that_run();  // prefix
std::string origin_row(const BucketId& bucket, std::string_view key, const VersionId& name);
std::string site_bucket_row(const BucketId& bucket);
std::string withheld_row(const BucketId& bucket, std::string_view key, const VersionId& name);
std::string withheld_of_bucket(const BucketId& bucket);  // prefix
std::string link_row(std::uint64_t link);
// A version that is pending on a replication link. `place` is its sort position within its key.
std::string pending_row(std::uint64_t link, std::string_view key, std::string_view place);
std::string pending_of_link(std::uint64_t link);  // prefix
// The two queues of a link. queue_entry_row() is the entry at the position `ticket` in one of them.
enum class QueueKind : unsigned char { kFailed = 'f', kWaiting = 'w' };
std::string queue_entry_row(std::uint64_t link, QueueKind lane, std::uint64_t ticket);
std::string queue_entries_of_link(std::uint64_t link);  // prefix
std::string import_row(std::uint64_t number);
std::string import_bucket_row(std::uint64_t number, std::string_view name);
std::string finding_row(std::uint64_t number, std::uint64_t position);
std::string report_of_import(std::uint64_t number);  // prefix
std::string remote_row(std::string_view name);
std::string system_row(std::string_view name);
std::string table_prefix(Table table);
// The smallest row after every row that starts with `prefix`; empty when there is none.
std::string after_prefix(std::string_view prefix);

}  // namespace hamster::meta
