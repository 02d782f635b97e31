// The cluster's part of the status: its members and its layout, as the leader sees them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/operation.h"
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

// What the reconciler of one member has to do, and has done.
struct RepairStatus {
    ShardBacklog missing{};
    ShardBacklog moving{};
    ShardBacklog damaged{};
    ShardBacklog extra{};  // other nodes have them by now, and they go soon
    std::uint64_t beyond_repair = 0;
    std::uint64_t degraded_objects = 0;
    std::uint64_t restored_shards = 0;
    std::uint64_t restored_bytes = 0;
    std::uint64_t bytes_per_second = 0;
    std::uint64_t seconds_left = 0;
    std::uint32_t scrub_percent = 0;
    std::uint64_t scrub_passes = 0;
    Fields fields() {
        return {{"missing", &missing},
                {"moving", &moving},
                {"damaged", &damaged},
                {"extra", &extra},
                {"beyond_repair", &beyond_repair},
                {"degraded_objects", &degraded_objects},
                {"restored_shards", &restored_shards},
                {"restored_bytes", &restored_bytes},
                {"bytes_per_second", &bytes_per_second},
                {"seconds_left", &seconds_left},
                {"scrub_percent", &scrub_percent},
                {"scrub_passes", &scrub_passes}};
    }
};

// The optional fields are null until the leader has heard them from the member.
struct MemberStatus {
    std::string node{};
    std::string node_id{};
    std::string role{};  // leader, voter, learner or joining
    bool leader = false;
    std::string state{};  // up, degraded, draining, drained or down
    std::uint64_t silent_ms = 0;
    std::uint64_t lag = 0;  // entries of the log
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
    std::string key_lack{};
    std::string clear_text{};
    std::uint64_t corrupt_slices = 0;
    std::uint64_t blobs = 0;  // that only this member holds
    bool leaving = false;
    std::uint32_t slots = 0;
    std::uint32_t slots_owed = 0;  // that have moved away, but are not copied yet
    std::optional<RepairStatus> repair{};
    std::string replaces{};  // the member whose place it takes
    bool holds_level = false;
    std::optional<std::uint64_t> uptime_seconds{};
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
                {"key_lack", &key_lack},
                {"clear_text", &clear_text},
                {"corrupt_slices", &corrupt_slices},
                {"blobs", &blobs},
                {"leaving", &leaving},
                {"slots", &slots},
                {"slots_owed", &slots_owed},
                {"repair", &repair, kOrNull},
                {"replaces", &replaces},
                {"holds_level", &holds_level},
                {"uptime_seconds", &uptime_seconds, kOrNull}};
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
    Fields fields() {
        return {{"leader", &leader},         {"term", &term},
                {"commit", &commit},         {"changing", &changing},
                {"members", &members},       {"layout", &layout},
                {"durability", &durability}, {"key_difference", &key_difference},
                {"notes", &notes},           flattened(&upgrade)};
    }
};

// One of the two: the error, if no leader answers.
struct ClusterStatus {
    std::optional<std::string> error{};
    std::optional<LeaderView> view{};
    Fields fields() { return {{"error", &error}, flattened(&view)}; }
};

runtime::Task<ClusterStatus> cluster_status(cluster::Cluster* cluster);

}  // namespace hamster::admin
