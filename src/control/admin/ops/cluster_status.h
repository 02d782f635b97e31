// The cluster-wide part of `hamster status`, as the Raft leader sees it: the members with their
// health and repair backlog, the layout, and how many failures the objects survive. Any node gets
// it from the leader; if no leader responds, the result holds the error. The structs are JSON
// messages of the admin API (fields.h) and the input of the alarm rules.
//
// A blob is the stored bytes of one object or part. A partition is a placement group of blobs, a
// slot is one shard position in a partition, and the layout maps slots to disks. A slice is the
// piece of a shard that has its own checksum. The profile is the k+m of the erasure code, and the
// cluster's level is its format version.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "admin/operation.h"
#include "admin/ops/disks/disk_status.h"
#include "admin/ops/durability.h"
#include "admin/ops/layout.h"
#include "admin/ops/members.h"
#include "admin/ops/states.h"
#include "cluster/cluster.h"

namespace hamster::admin {

struct ShardBacklog {
    std::uint64_t shards = 0;
    std::uint64_t bytes = 0;
    Fields fields() {
        return {{"shards", &shards, "The number of shards."}, {"bytes", &bytes, "Their size."}};
    }
};

// The backlog and the progress of one member's repair work (the reconciler).
struct RepairStatus {
    ShardBacklog missing{};
    ShardBacklog moving{};
    ShardBacklog damaged{};
    ShardBacklog extra{};
    std::optional<ShardBacklog> held{};
    std::uint64_t beyond_repair = 0;
    std::uint64_t degraded_objects = 0;
    std::uint64_t restored_shards = 0;
    std::uint64_t restored_bytes = 0;
    std::uint64_t bytes_per_second = 0;
    std::uint64_t seconds_left = 0;
    std::uint32_t scrub_percent = 0;
    std::uint64_t scrub_passes = 0;
    std::uint32_t unchecked_percent = 0;
    Fields fields() {
        return {
            {"missing", &missing, "Shards that it should have, and lacks."},
            {"moving", &moving, "Shards that the layout moves to it."},
            {"damaged", &damaged, "Shards that it has found damaged."},
            {"extra", &extra, "Shards that other nodes have by now. They go soon."},
            {"held", &held, "All shards that lie on it. Null: not reported.", kOrNull},
            {"beyond_repair", &beyond_repair, "Shards that cannot be repaired."},
            {"degraded_objects", &degraded_objects, "Objects that lack shards."},
            {"restored_shards", &restored_shards, "Shards that it has repaired."},
            {"restored_bytes", &restored_bytes, "The size of the repaired shards."},
            {"bytes_per_second", &bytes_per_second, "How fast it repairs."},
            {"seconds_left", &seconds_left, "An estimate for the rest."},
            {"scrub_percent", &scrub_percent, "How far the current scrub is."},
            {"scrub_passes", &scrub_passes, "Scrubs that the node has finished since its start."},
            {"unchecked_percent", &unchecked_percent,
             "The part of its shards that it has not looked for since its start."}};
    }
};

// What a member has detected and measured in itself; the input of the alarms about it. Texts are
// empty, and numbers 0 or null, where there is nothing to report.
struct MemberVitals {
    std::string not_ready{};
    std::string disk_degraded{};
    std::string metadata_damage{};
    std::string contradictions{};
    std::string recovered_to{};
    std::string other_cluster{};
    bool development = false;
    std::uint64_t corrupt_slices = 0;
    std::uint64_t missing_slices = 0;
    std::uint64_t damaged_files = 0;
    std::string unrepaired_files{};
    std::string less_redundancy{};
    std::uint64_t failed_writes = 0;
    std::uint64_t wrong_stripes = 0;
    std::uint64_t lacking_seconds = 0;
    std::uint64_t shedding_seconds = 0;
    std::uint64_t stalled_ms = 0;
    std::uint64_t clock_ahead_ms = 0;
    std::uint64_t clock_behind_ms = 0;
    std::uint64_t open_descriptors = 0;
    std::uint64_t descriptor_limit = 0;
    std::optional<std::uint64_t> disk_full_in_seconds{};
    std::optional<std::uint64_t> tls_seconds_left{};
    std::optional<std::uint64_t> certificate_seconds_left{};
    std::optional<std::uint64_t> ca_seconds_left{};
    // Not empty if its disk was rolled back, as by restoring a VM snapshot: "lacks_entries",
    // "lacks_shards", or for a day afterwards "caught_up".
    std::string set_back{};
    std::string set_back_found_by{};
    std::string set_back_found_at{};
    std::vector<std::string> parted_from{};  // members whose committed log diverges
    std::vector<std::string> stalled_jobs{};
    std::string failing_alerts{};
    std::string unfit_disks{};
    Fields fields() {
        return {
            {"not_ready", &not_ready,
             "Why clients get 503 there. Empty also while it starts or stops."},
            {"disk_degraded", &disk_degraded, "Why its disk counts as dying. Empty: it does not."},
            {"metadata_damage", &metadata_damage, "The damage that it has found in its metadata."},
            {"contradictions", &contradictions,
             "What it has found in the metadata that does not fit together."},
            {"recovered_to", &recovered_to, "The time that an unfinished recovery went back to."},
            {"other_cluster", &other_cluster, "What it has noticed of another cluster."},
            {"development", &development, "It runs with `-development`."},
            {"corrupt_slices", &corrupt_slices, "Damaged slices found in the last 24 hours."},
            {"missing_slices", &missing_slices, "Slices found missing in the last 24 hours."},
            {"damaged_files", &damaged_files,
             "Files of the metadata found damaged in the last 24 hours."},
            {"unrepaired_files", &unrepaired_files,
             "Which of them have no intact copy on this node now. Empty if all have one."},
            {"less_redundancy", &less_redundancy,
             "What a change of a host, a zone or the profile has cost in the last 24 hours."},
            {"failed_writes", &failed_writes,
             "Writes to its disk that failed in the last 24 hours."},
            {"wrong_stripes", &wrong_stripes,
             "Stripes with wrong parity found in the last 24 hours."},
            {"lacking_seconds", &lacking_seconds,
             "How long objects have lacked shards while it has repaired none."},
            {"shedding_seconds", &shedding_seconds,
             "How long it has delayed or refused requests for overload."},
            {"stalled_ms", &stalled_ms, "How much of the last minute its metadata has stalled."},
            {"clock_ahead_ms", &clock_ahead_ms, "How far its clock is ahead."},
            {"clock_behind_ms", &clock_behind_ms, "How far its clock is behind."},
            {"open_descriptors", &open_descriptors, "The files and connections that it has open."},
            {"descriptor_limit", &descriptor_limit, "How many it may open."},
            {"disk_full_in_seconds", &disk_full_in_seconds,
             "When its disk will be full at this rate. Null: not in sight.", kOrNull},
            {"tls_seconds_left", &tls_seconds_left,
             "Until its certificate for clients ends. 0: it has ended.", kOrNull},
            {"certificate_seconds_left", &certificate_seconds_left,
             "Until its certificate for other nodes ends. 0: it has ended.", kOrNull},
            {"ca_seconds_left", &ca_seconds_left,
             "Until the CA of the cluster ends. 0: it has ended.", kOrNull},
            Field("set_back", &set_back, "Empty, unless its data directory was set back in time.")
                .values("|lacks_entries|lacks_shards|caught_up"),
            {"set_back_found_by", &set_back_found_by, "Who noticed that it was set back."},
            {"set_back_found_at", &set_back_found_at, "When that was noticed."},
            {"parted_from", &parted_from, "Members that have committed other changes than it has."},
            {"stalled_jobs", &stalled_jobs, "Its jobs that make no progress."},
            {"unfit_disks", &unfit_disks,
             "What the file systems of its disks lack, and which files are open to all users."},
            {"failing_alerts", &failing_alerts,
             "The destinations of alerts that it has not reached for five minutes. Empty: none."}};
    }
};

// The optional fields are null until the member has reported them to the leader.
struct MemberStatus {
    std::string node{};
    std::string node_id{};
    OpenEnum<MemberRole> role{};
    bool leader = false;
    OpenEnum<MemberState> state{};
    std::uint64_t silent_ms = 0;
    std::uint64_t lag = 0;
    std::string address{};
    std::string s3{};
    std::string host{};
    std::string zone{};
    std::uint64_t capacity_bytes = 0;
    std::optional<std::uint64_t> disk_free_bytes{};
    std::string version{};
    bool full = false;
    std::string trouble{};
    std::string locked_keys{};
    std::string key_alarm{};
    std::string audit_stream_error{};
    std::string key_lack{};
    std::string clear_text{};
    bool lacks_master_key = false;
    std::uint64_t corrupt_slices = 0;
    std::uint64_t blobs = 0;
    bool leaving = false;
    std::uint32_t slots = 0;
    std::uint32_t slots_pending = 0;
    std::string needed{};
    std::optional<RepairStatus> repair{};
    std::string replaces{};
    bool holds_level = false;
    std::optional<std::uint64_t> uptime_seconds{};
    std::optional<std::uint64_t> seconds_since_join{};
    std::optional<std::uint64_t> disk_total_bytes{};
    std::string refusal{};
    bool wants_metadata = false;
    std::optional<MemberVitals> vitals{};  // null until it has reported
    // Why it does not serve clients, also while it starts or stops. Null until it has reported.
    std::optional<std::string> not_serving{};
    std::vector<DiskStatus> disks{};
    // The copies of its metadata on its own disks.
    std::optional<MirrorStatus> mirrors{};

    [[nodiscard]] bool has_several_disks() const { return disks.size() > 1; }
    [[nodiscard]] bool is_down() const { return state == MemberState::kDown; }
    Fields fields() {
        return {
            {"node", &node, "The name of the node."},
            {"node_id", &node_id},
            {"role", &role, "Its part in Raft."},
            {"leader", &leader, "It is the leader."},
            {"state", &state, "How the leader sees it."},
            {"silent_ms", &silent_ms, "How long ago the leader last saw it."},
            {"lag", &lag, "How many entries of the log it is behind."},
            {"address", &address, "Where other nodes reach it."},
            {"s3", &s3, "The address at which the node serves S3."},
            {"host", &host, "The machine on which it runs."},
            {"zone", &zone, "Its zone."},
            {"capacity_bytes", &capacity_bytes, "The size with which the layout counts it."},
            {"disk_free_bytes", &disk_free_bytes, "The free space on the node's disk.", kOrNull},
            {"version", &version, "The release that the node runs."},
            {"full", &full, "The node refuses writes for lack of space."},
            {"trouble", &trouble, "Why it takes no part in the metadata. Empty: it does."},
            {"locked_keys", &locked_keys,
             "Why it cannot use some encryption key. Empty: it can use all."},
            {"key_alarm", &key_alarm,
             "Why its next start may not open the encryption keys. Empty: no reason."},
            {"audit_stream_error", &audit_stream_error,
             "Why its own records do not reach the audit export. Empty: they do."},
            {"key_lack", &key_lack, "Why it cannot open the key for new objects. Empty: it can."},
            {"clear_text", &clear_text, "Why it does not encrypt, although it has a master key."},
            {"lacks_master_key", &lacks_master_key,
             "It encrypts all objects, but their keys are on its own disks."},
            {"corrupt_slices", &corrupt_slices, "Slices that the node has found damaged."},
            {"blobs", &blobs, "Blobs that only this member holds."},
            {"leaving", &leaving, "It gives its slots away."},
            {"slots", &slots, "Its slots in the layout."},
            {"slots_owed", &slots_pending,
             "Slots that have moved away from it, but are not copied yet."},
            {"needed", &needed, "Why it cannot be removed yet, although it is drained."},
            {"repair", &repair, "What its repair has to do, and has done. Null: no report yet.",
             kOrNull},
            {"replaces", &replaces, "The member whose place it takes."},
            {"holds_level", &holds_level, "Its operator wants the cluster to stay at its level."},
            {"uptime_seconds", &uptime_seconds, "How long the node has been running.", kOrNull},
            {"seconds_since_join", &seconds_since_join, "How long it has been a member.", kOrNull},
            {"disk_total_bytes", &disk_total_bytes, "The size of the node's disk.", kOrNull},
            {"refusal", &refusal, "Why it takes no new shards. Empty: it does."},
            {"wants_metadata", &wants_metadata, "It waits for the metadata of the others."},
            {"vitals", &vitals, "What it has measured of itself. Null: no report yet.", kOrNull},
            {"not_serving", &not_serving,
             "Why clients get no answers there. Empty: they do. Null: not known.", kOrNull},
            {"disks", &disks, "Its disks, ordered by their numbers."},
            {"mirrors", &mirrors,
             "The copies of its metadata on its own disks. Null: it has one directory, or is down.",
             kOrNull}};
    }
};
// Fills in `member` from its health report. `now_ms` is the time by the clocks of the cluster.
void add_health(const proto::Health& health, std::uint64_t now_ms, MemberStatus* member);
// Returns the status of a member as far as its own report gives it, without the leader's knowledge.
MemberStatus status_of_report(const proto::ClusterStatus::Member& member, std::uint64_t now_ms);

// Two running members, of which one is not known to have a connection to the other.
struct MissingLink {
    std::string from{};
    std::string to{};
    std::string address{};
    std::string error{};
    std::uint64_t seconds = 0;
    Fields fields() {
        return {{"from", &from, "The node that tries to connect."},
                {"to", &to, "The node that it does not reach."},
                {"address", &address, "The address of `to`."},
                {"error", &error, "Why it fails. Empty: it has not been tried yet."},
                {"seconds", &seconds, "How long this has lasted."}};
    }
};

struct LeaderView {
    std::string leader{};
    std::uint64_t term = 0;
    std::uint64_t commit = 0;
    bool changing = false;
    std::vector<MemberStatus> members{};
    std::optional<LayoutStatus> layout{};
    std::optional<DurabilityStatus> durability{};
    std::string key_difference{};
    std::vector<std::string> notes{};
    Releases upgrade{};
    std::vector<MissingLink> missing_links{};
    Fields fields() {
        return {{"leader", &leader, "The name of the leader."},
                {"term", &term, "The term of Raft."},
                {"commit", &commit, "The last entry of the log that is committed."},
                {"changing", &changing, "A change of the voters is under way."},
                {"members", &members, "All nodes of the cluster."},
                {"layout", &layout, "How objects are spread over the nodes."},
                {"durability", &durability, "What survives how many more failures."},
                {"key_difference", &key_difference,
                 "How the master keys of the members differ. Empty: they do not."},
                {"notes", &notes, "What else the operator should know."},
                flattened(&upgrade),
                {"missing_links", &missing_links,
                 "Pairs of running members of which one is not known to reach the other."}};
    }
};

// Has either the leader's view or, if no leader responds, the error.
struct ClusterStatus {
    std::optional<std::string> error{};
    std::optional<std::map<std::string, bool>> reaches{};
    std::optional<LeaderView> view{};
    Fields fields() {
        return {{"error", &error, "Why no leader has answered. Only `reaches` is there too, then."},
                {"reaches", &reaches,
                 "Without a leader: the other members, each with whether this node reaches it."},
                flattened(&view)};
    }
};

runtime::Task<ClusterStatus> cluster_status(const ClusterCall* node);
// A cheaper form for the alarms: on the leader it does not scan the garbage, so
// LayoutStatus::stored is empty while the leader is still counting.
runtime::Task<ClusterStatus> cluster_status_for_alarms(const ClusterCall* node);

}  // namespace hamster::admin
