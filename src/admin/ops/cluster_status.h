// The cluster-wide part of `hamster status`, as the Raft leader sees it: the members with their
// health and repair backlog, the layout that places shards on disks, and how many failures the
// objects survive. Any node gets it from the leader; if no leader responds, the result holds the
// error. The structs are JSON messages of the admin API (fields.h) and the input of the alarm
// rules. admin/descriptions/cluster.h documents their fields.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/operation.h"
#include "admin/ops/disks/disk_status.h"
#include "admin/ops/durability.h"
#include "admin/ops/layout.h"
#include "admin/ops/members.h"
#include "cluster/cluster.h"

namespace hamster::admin {

struct ShardBacklog {
    std::uint64_t shards = 0;
    std::uint64_t bytes = 0;
    Fields fields() { return {{"shards", &shards}, {"bytes", &bytes}}; }
};

// The backlog and the progress of one member's repair work (the reconciler).
struct RepairStatus {
    ShardBacklog missing{};
    ShardBacklog moving{};
    ShardBacklog damaged{};
    ShardBacklog extra{};                // other nodes have them by now; deleted here soon
    std::optional<ShardBacklog> held{};  // all shards on the member; null from an older release
    std::uint64_t beyond_repair = 0;
    std::uint64_t degraded_objects = 0;
    std::uint64_t restored_shards = 0;
    std::uint64_t restored_bytes = 0;
    std::uint64_t bytes_per_second = 0;
    std::uint64_t seconds_left = 0;
    std::uint32_t scrub_percent = 0;
    std::uint64_t scrub_passes = 0;
    std::uint32_t unchecked_percent = 0;  // of its shards, not checked for presence since start
    Fields fields() {
        return {{"missing", &missing},
                {"moving", &moving},
                {"damaged", &damaged},
                {"extra", &extra},
                {"held", &held, kOrNull},
                {"beyond_repair", &beyond_repair},
                {"degraded_objects", &degraded_objects},
                {"restored_shards", &restored_shards},
                {"restored_bytes", &restored_bytes},
                {"bytes_per_second", &bytes_per_second},
                {"seconds_left", &seconds_left},
                {"scrub_percent", &scrub_percent},
                {"scrub_passes", &scrub_passes},
                {"unchecked_percent", &unchecked_percent}};
    }
};

// What a member has detected and measured in itself; the input of the alarms about it. Texts are
// empty, and numbers 0 or null, where there is nothing to report.
struct MemberVitals {
    std::string not_ready{};  // why clients get 503 there; not while it starts or stops
    std::string disk_degraded{};
    std::string metadata_damage{};
    std::string contradictions{};
    std::string recovered_to{};
    std::string other_cluster{};
    bool development = false;
    // The counts from here to `wrong_stripes` are for the last 24 hours.
    std::uint64_t corrupt_slices = 0;
    std::uint64_t missing_slices = 0;
    std::uint64_t damaged_files = 0;
    std::string unrepaired_files{};
    std::string less_redundancy{};
    std::uint64_t failed_writes = 0;
    std::uint64_t wrong_stripes = 0;
    std::uint64_t lacking_seconds = 0;  // how long shards are missing and none was repaired
    std::uint64_t shedding_seconds = 0;
    std::uint64_t stalled_ms = 0;  // of the last minute
    std::uint64_t clock_ahead_ms = 0;
    std::uint64_t clock_behind_ms = 0;
    std::uint64_t open_descriptors = 0;
    std::uint64_t descriptor_limit = 0;
    std::optional<std::uint64_t> disk_full_in_seconds{};
    // Seconds until the certificates expire; 0 means expired.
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
    Fields fields() {
        return {{"not_ready", &not_ready},
                {"disk_degraded", &disk_degraded},
                {"metadata_damage", &metadata_damage},
                {"contradictions", &contradictions},
                {"recovered_to", &recovered_to},
                {"other_cluster", &other_cluster},
                {"development", &development},
                {"corrupt_slices", &corrupt_slices},
                {"missing_slices", &missing_slices},
                {"damaged_files", &damaged_files},
                {"unrepaired_files", &unrepaired_files},
                {"less_redundancy", &less_redundancy},
                {"failed_writes", &failed_writes},
                {"wrong_stripes", &wrong_stripes},
                {"lacking_seconds", &lacking_seconds},
                {"shedding_seconds", &shedding_seconds},
                {"stalled_ms", &stalled_ms},
                {"clock_ahead_ms", &clock_ahead_ms},
                {"clock_behind_ms", &clock_behind_ms},
                {"open_descriptors", &open_descriptors},
                {"descriptor_limit", &descriptor_limit},
                {"disk_full_in_seconds", &disk_full_in_seconds, kOrNull},
                {"tls_seconds_left", &tls_seconds_left, kOrNull},
                {"certificate_seconds_left", &certificate_seconds_left, kOrNull},
                {"ca_seconds_left", &ca_seconds_left, kOrNull},
                {"set_back", &set_back},
                {"set_back_found_by", &set_back_found_by},
                {"set_back_found_at", &set_back_found_at},
                {"parted_from", &parted_from},
                {"stalled_jobs", &stalled_jobs}};
    }
};

// The optional fields are null until the member has reported them to the leader.
struct MemberStatus {
    std::string node{};
    std::string node_id{};
    std::string role{};  // leader, voter, learner or joining
    bool leader = false;
    std::string state{};  // up, degraded, draining, drained or down
    std::uint64_t silent_ms = 0;
    std::uint64_t lag = 0;  // in entries of the Raft log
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
    std::uint64_t corrupt_slices = 0;
    std::uint64_t blobs = 0;  // that only this member holds
    bool leaving = false;
    std::uint32_t slots = 0;       // its places for shards in the layout
    std::uint32_t slots_owed = 0;  // assigned elsewhere, but not copied yet
    std::string needed{};          // why it cannot be removed yet, although it is drained
    std::optional<RepairStatus> repair{};
    std::string replaces{};    // the member whose place it takes
    bool holds_level = false;  // its operator keeps the format level from rising
    std::optional<std::uint64_t> uptime_seconds{};
    std::optional<std::uint64_t> seconds_since_join{};
    std::optional<std::uint64_t> disk_total_bytes{};
    std::string refusal{};                 // why it takes no new shards
    bool wants_metadata = false;           // it waits for the metadata of the others
    std::optional<MemberVitals> vitals{};  // null also if it runs a release before 0.8.0
    // Why it does not serve clients, also while it starts or stops. Null from an older release.
    std::optional<std::string> not_serving{};
    std::vector<DiskStatus> disks{};
    std::optional<MirrorStatus> mirrors{};

    [[nodiscard]] bool has_several_disks() const { return disks.size() > 1; }
    [[nodiscard]] bool is_down() const { return state == "down"; }
    Fields fields() {
        return {{"node", &node},
                {"node_id", &node_id},
                {"role", &role},
                {"leader", &leader},
                {"state", &state},
                {"silent_ms", &silent_ms},
                {"lag", &lag},
                {"address", &address},
                {"s3", &s3},
                {"host", &host},
                {"zone", &zone},
                {"capacity_bytes", &capacity_bytes},
                {"disk_free_bytes", &disk_free_bytes, kOrNull},
                {"version", &version},
                {"full", &full},
                {"trouble", &trouble},
                {"locked_keys", &locked_keys},
                {"key_alarm", &key_alarm},
                {"audit_stream_error", &audit_stream_error},
                {"key_lack", &key_lack},
                {"clear_text", &clear_text},
                {"corrupt_slices", &corrupt_slices},
                {"blobs", &blobs},
                {"leaving", &leaving},
                {"slots", &slots},
                {"slots_owed", &slots_owed},
                {"needed", &needed},
                {"repair", &repair, kOrNull},
                {"replaces", &replaces},
                {"holds_level", &holds_level},
                {"uptime_seconds", &uptime_seconds, kOrNull},
                {"seconds_since_join", &seconds_since_join, kOrNull},
                {"disk_total_bytes", &disk_total_bytes, kOrNull},
                {"refusal", &refusal},
                {"wants_metadata", &wants_metadata},
                {"vitals", &vitals, kOrNull},
                {"not_serving", &not_serving, kOrNull},
                {"disks", &disks},
                {"mirrors", &mirrors, kOrNull}};
    }
};
// Fills in `member` from its health report. `now_ms` is the time by the clocks of the cluster.
void add_health(const proto::Health& health, std::uint64_t now_ms, MemberStatus* member);

// Two running members, of which one is not known to have a connection to the other.
struct MissingLink {
    std::string from{};
    std::string to{};
    std::string address{};  // of `to`
    std::string error{};    // empty: it has not been tried yet
    std::uint64_t seconds = 0;
    Fields fields() {
        return {{"from", &from},
                {"to", &to},
                {"address", &address},
                {"error", &error},
                {"seconds", &seconds}};
    }
};

struct LeaderView {
    std::string leader{};
    std::uint64_t term = 0;
    std::uint64_t commit = 0;
    bool changing = false;  // a change of the voters is under way
    std::vector<MemberStatus> members{};
    std::optional<LayoutStatus> layout{};
    std::optional<DurabilityStatus> durability{};
    std::string key_difference{};
    std::vector<std::string> notes{};
    Releases upgrade{};
    std::vector<MissingLink> missing_links{};
    Fields fields() {
        return {{"leader", &leader},
                {"term", &term},
                {"commit", &commit},
                {"changing", &changing},
                {"members", &members},
                {"layout", &layout},
                {"durability", &durability},
                {"key_difference", &key_difference},
                {"notes", &notes},
                flattened(&upgrade),
                {"missing_links", &missing_links}};
    }
};

// Has either the leader's view or, if no leader responds, the error.
struct ClusterStatus {
    std::optional<std::string> error{};
    std::optional<LeaderView> view{};
    Fields fields() { return {{"error", &error}, flattened(&view)}; }
};

runtime::Task<ClusterStatus> cluster_status(const ClusterCall* node);
// A cheaper form for the alarms: on the leader it does not scan the garbage, so
// LayoutStatus::stored is empty while the leader is still counting.
runtime::Task<ClusterStatus> cluster_status_for_alarms(const ClusterCall* node);

}  // namespace hamster::admin
