// The admin operations behind `hamster status`, and the one that starts a scrub of this node's
// disks. `NodeStatus` is computed only from what is on the local node, so it is available while the
// cluster has no leader. get_status() adds the leader's view (cluster_status.h) and the alarms.
// admin/descriptions/status.h documents the fields of the messages.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/alarms/alarm.h"
#include "admin/operation.h"
#include "admin/ops/backup.h"
#include "admin/ops/cluster_status.h"
#include "admin/ops/feed/events.h"
#include "admin/ops/feed/restore.h"
#include "admin/ops/feed/target_status.h"
#include "admin/ops/site/site_status.h"
#include "admin/ops/transfer/link_status.h"

namespace hamster::admin {

// Commands that were refused because rows of the metadata are inconsistent with each other.
struct Contradictions {
    std::uint64_t count = 0;
    bool recent = false;  // an alarm; with a count of 0, the metadata cannot be read
    std::optional<std::string> last{};
    std::string detail{};
    Fields fields() {
        return {
            {"count", &count}, {"recent", &recent}, {"last", &last, kOrNull}, {"detail", &detail}};
    }
};

// `counted` is the result of reading further rows, if the caller has done that.
Contradictions contradictions_of(const Backend& node, const Result<void>& counted = {});

// Returns the value of NodeStatus::recovered_to.
std::optional<std::string> recovered_to(const Backend& node);

// Buckets with object lock in which nothing can be deleted since a rollback of the metadata, until
// `hamster retention release`.
struct HeldBuckets {
    std::uint64_t count = 0;
    std::vector<std::string> first{};  // the names of the first ones
    Fields fields() { return {{"count", &count}, {"first", &first}}; }
};

// One limit of a quota.
struct NearlyFullQuota {
    std::string of{};  // bucket or user
    std::string name{};
    std::string resource{};  // bytes or objects
    std::uint64_t used = 0;
    std::uint64_t limit = 0;
    Fields fields() {
        return {{"of", &of},
                {"name", &name},
                {"resource", &resource},
                {"used", &used},
                {"limit", &limit}};
    }
};

// Present if the node runs from a copy of a data directory, until the operator confirms the move
// (admin/ops/copies.h).
struct CopyStatus {
    bool isolated = false;
    std::vector<std::string> held_back{};  // what it would send, for people
    Fields fields() { return {{"isolated", &isolated}, {"held_back", &held_back}}; }
};

// A receiver of replicas has recently seen two senders that claim to be the same cluster.
struct SecondSender {
    bool is_this_store = false;  // this store was refused; if false, it is the receiver
    std::string peer{};          // the receiver, or the id of the sending cluster
    Fields fields() { return {{"is_this_store", &is_this_store}, {"peer", &peer}}; }
};

// A diverged copy of the metadata that a member has found (admin/ops/history.h).
struct HistoryNotice {
    std::string node{};
    std::string path{};
    std::string summary{};  // empty: it is being compared
    Fields fields() { return {{"node", &node}, {"path", &path}, {"summary", &summary}}; }
};

struct NodeStatus {
    std::string cluster_id{};
    std::string node_id{};
    std::string node{};
    std::string version{};
    std::uint32_t level = 0;  // the cluster's format level, as this node knows it
    std::string state{};
    bool ready = false;
    std::string not_ready{};  // why this node does not serve clients
    std::uint64_t uptime_seconds = 0;
    std::uint64_t buckets = 0;
    std::uint64_t objects = 0;
    std::uint64_t object_bytes = 0;
    std::uint64_t stored_bytes = 0;  // live in the shard store
    std::uint64_t disk_bytes = 0;    // allocated by its segments
    std::uint64_t disk_free_bytes = 0;
    std::uint64_t disk_total_bytes = 0;
    bool full = false;
    std::uint64_t garbage_blobs = 0;  // by the collector's last full walk
    std::uint64_t garbage_bytes = 0;
    std::uint64_t corrupt_slices = 0;
    std::uint64_t scrub_passes = 0;  // since the start
    std::uint32_t scrub_percent = 0;
    std::uint32_t disks_since_scrub = 0;
    std::uint64_t scrub_damaged_files = 0;
    std::string scrub_failure{};
    std::uint64_t scrub_damaged_shards = 0;   // found since the start
    std::uint64_t repair_damaged_shards = 0;  // known now, and not yet handled by repair
    std::optional<std::uint64_t> shards_beyond_repair{};  // older releases do not say
    Contradictions contradictions{};
    // The time of the metadata that a recovery went back to, as long as unknown shards are kept.
    std::optional<std::string> recovered_to{};
    std::string time{};  // by the clocks of the cluster
    bool encrypts_all = false;
    // A forward jump of the clocks that does not count towards object lock retention yet.
    std::uint64_t lock_seconds_behind = 0;
    std::uint64_t dates_seconds_ahead = 0;  // how far new objects' dates are ahead of the clocks
    std::vector<RunningRestore> restores{};
    HeldBuckets held_buckets{};
    std::vector<NearlyFullQuota> nearly_full_quotas{};  // the fullest, kSurveyKeeps at most
    std::optional<BackupStatus> metadata_backup{};
    std::optional<FeedExtent> feed{};  // the change feed; absent at too low a format level
    std::string s3{};
    std::string admin{};
    std::optional<SiteStatus> site{};  // null: it is not paired
    std::optional<CopyStatus> copy{};
    std::vector<SecondSender> second_senders{};
    std::vector<HistoryNotice> second_histories{};
    std::vector<TargetStatus> targets{};
    std::vector<LinkStatus> links{};  // the worst, kLinksInStatus at most
    std::optional<ImportGlance> running_import{};
    std::uint64_t failed_import = 0;  // its number; only for the alarms, so not among the fields
    Fields fields() {
        return {{"cluster_id", &cluster_id},
                {"node_id", &node_id},
                {"node", &node},
                {"version", &version},
                {"level", &level},
                {"state", &state},
                {"ready", &ready},
                {"not_ready", &not_ready},
                {"uptime_seconds", &uptime_seconds},
                {"buckets", &buckets},
                {"objects", &objects},
                {"object_bytes", &object_bytes},
                {"stored_bytes", &stored_bytes},
                {"disk_bytes", &disk_bytes},
                {"disk_free_bytes", &disk_free_bytes},
                {"disk_total_bytes", &disk_total_bytes},
                {"full", &full},
                {"garbage_blobs", &garbage_blobs},
                {"garbage_bytes", &garbage_bytes},
                {"corrupt_slices", &corrupt_slices},
                {"scrub_passes", &scrub_passes},
                {"scrub_percent", &scrub_percent},
                {"disks_since_scrub", &disks_since_scrub},
                {"scrub_damaged_files", &scrub_damaged_files},
                {"scrub_failure", &scrub_failure},
                {"scrub_damaged_shards", &scrub_damaged_shards},
                {"repair_damaged_shards", &repair_damaged_shards},
                {"shards_beyond_repair", &shards_beyond_repair},
                {"contradictions", &contradictions},
                {"recovered_to", &recovered_to, kOrNull},
                {"time", &time},
                {"encrypts_all", &encrypts_all},
                {"lock_seconds_behind", &lock_seconds_behind},
                {"dates_seconds_ahead", &dates_seconds_ahead},
                {"restores", &restores},
                {"held_buckets", &held_buckets},
                {"nearly_full_quotas", &nearly_full_quotas},
                {"metadata_backup", &metadata_backup, kOrNull},
                {"feed", &feed, kOrNull},
                {"s3", &s3},
                {"admin", &admin},
                {"site", &site, kOrNull},
                {"copy", &copy, kOrNull},
                {"second_senders", &second_senders},
                {"second_histories", &second_histories},
                {"targets", &targets},
                {"links", &links},
                {"running_import", &running_import, kOrNull}};
    }
};
// With `kOnlyForAlarms`, the buckets are read only if some may be held, so their counts may be
// missing.
enum class Counting : std::uint8_t { kAll, kOnlyForAlarms };
// Do not call it while the node is starting. It sends no request to another node.
runtime::Task<Result<NodeStatus>> node_status(Backend* node, Counting counting = Counting::kAll);

struct Status {
    NodeStatus here{};
    std::optional<ClusterStatus> cluster{};
    std::optional<Assessment> assessment{};  // releases before 0.8.0 send none
    Fields fields() { return {flattened(&assessment), flattened(&here), {"cluster", &cluster}}; }
};
runtime::Task<Result<Status>> get_status(WholeCall* call, Nothing request);

struct Scrub {
    std::uint64_t scrub_passes = 0;  // the value that the status will show when this scrub is over
    Fields fields() { return {{"scrub_passes", &scrub_passes}}; }
};
runtime::Task<Result<Scrub>> start_scrub(RepairCall* node, Nothing request);

}  // namespace hamster::admin
