// The admin operations on the layout, the table that assigns shards to disks: draining a node,
// choosing the erasure coding profile ("4+2" is 4 data and 2 parity shards), and re-encoding stored
// objects in the current profile (optimize()). The Raft leader decides all of them. This file also
// has the part of the cluster status that describes the layout.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "admin/operation.h"
#include "admin/ops/members.h"
#include "proto/cluster.pb.h"

namespace hamster::admin {

// A profile, with its efficiency and fault tolerance if it is one that can be chosen.
struct ProfileInfo {
    std::string profile{};  // "4+2"
    // How much of these nodes large objects can fill. Without `usable_bytes`, the percentage
    // assumes nodes of equal size.
    std::optional<std::uint32_t> usable_percent{};
    std::optional<std::uint64_t> usable_bytes{};
    std::optional<std::string> survives{};  // "any 2 nodes"
    Fields fields() {
        return {{"profile", &profile},
                {"usable_percent", &usable_percent},
                {"usable_bytes", &usable_bytes},
                {"survives", &survives}};
    }
};

// How many failure domains of each kind can be lost at once.
struct Tolerance {
    std::uint32_t nodes = 0;
    std::uint32_t hosts = 0;
    std::uint32_t zones = 0;
    std::optional<std::uint32_t> disks{};  // absent: each node has one
    Fields fields() {
        return {{"nodes", &nodes}, {"hosts", &hosts}, {"zones", &zones}, {"disks", &disks}};
    }
};

// What is stored in one profile.
struct StoredInProfile {
    std::string profile{};
    std::uint64_t blobs = 0;
    std::uint64_t bytes = 0;
    Fields fields() { return {{"profile", &profile}, {"blobs", &blobs}, {"bytes", &bytes}}; }
};

struct ReencodeStatus {
    std::string profile{};
    std::string since{};
    bool only_without_redundancy = false;
    bool encrypts = false;
    std::uint64_t bytes_at_start = 0;
    std::optional<std::uint64_t> blobs_left{};  // null until they are counted
    std::optional<std::uint64_t> bytes_left{};
    Fields fields() {
        return {{"profile", &profile},
                {"since", &since},
                {"only_without_redundancy", &only_without_redundancy},
                {"encrypts", &encrypts},
                {"bytes_at_start", &bytes_at_start},
                {"blobs_left", &blobs_left, kOrNull},
                {"bytes_left", &bytes_left, kOrNull}};
    }
};

// The space of a disk that is still unused when the first other disk is full.
struct UnusedCapacity {
    std::string node{};
    std::uint64_t bytes = 0;
    std::optional<std::string> disk{};  // absent: the only one of the node
    Fields fields() { return {{"node", &node}, {"bytes", &bytes}, {"disk", &disk}}; }
};

struct LayoutStatus {
    ProfileInfo current{};  // of new objects
    std::uint64_t version = 0;
    std::uint32_t width = 0;  // the slots (places for shards) of one partition
    std::string pinned{};     // the profile that the operator chose; empty: none
    std::optional<Tolerance> tolerates{};
    std::uint32_t slots_moving = 0;
    bool degraded = false;
    std::vector<StoredInProfile> stored{};
    std::optional<ReencodeStatus> reencode{};
    std::string hindrance{};  // what the layout waits for
    std::vector<UnusedCapacity> unused{};
    std::optional<std::uint64_t> fits_bytes{};  // see free_space.h
    Fields fields() {
        return {
            flattened(&current),       {"version", &version},     {"width", &width},
            {"pinned", &pinned},       {"tolerates", &tolerates}, {"slots_moving", &slots_moving},
            {"degraded", &degraded},   {"stored", &stored},       {"reencode", &reencode, kOrNull},
            {"hindrance", &hindrance}, {"unused", &unused},       {"fits_bytes", &fits_bytes}};
    }
};
LayoutStatus layout_status(const proto::ClusterStatus& cluster);

struct DrainRequest {
    std::string node{};
    bool agreed = false;
    Fields fields() { return {{"node", &node, kRequired}, {"agreed", &agreed}}; }
};
// The consequences of a drain, which the operator must confirm with `agreed`.
struct DrainQuestion {
    ProfileInfo now{};
    ProfileInfo then{};
    std::uint64_t bytes_to_store_anew = 0;
    std::optional<std::uint64_t> disks_left{};  // absent: each node has one
    std::optional<std::string> warning{};
    Fields fields() {
        return {{"now", &now},
                {"then", &then},
                {"bytes_to_store_anew", &bytes_to_store_anew},
                {"disks_left", &disks_left},
                {"warning", &warning}};
    }
};
using MemberRows = std::map<base::NodeId, proto::Node>;
DrainQuestion drain_question(const cluster::DrainPlan& plan, const MemberRows& now,
                             const MemberRows& then);

struct Drain {
    std::string node{};
    std::string node_id{};
    std::uint64_t nodes_left = 0;
    bool draining = false;
    std::optional<DrainQuestion> question{};
    std::string warning{};
    Fields fields() {
        return {{"node", &node},         {"node_id", &node_id},         {"nodes_left", &nodes_left},
                {"draining", &draining}, {"warning", &warning, kIfSet}, {"question", &question}};
    }
};
// If the drain would change the profile and the request lacks `agreed`, nothing is done and the
// response has a `question`.
runtime::Task<Result<Drain>> drain_node(ClusterCall* node, DrainRequest request);

struct Undrain {
    std::string node{};
    std::string node_id{};
    bool draining = false;
    Fields fields() { return {{"node", &node}, {"node_id", &node_id}, {"draining", &draining}}; }
};
runtime::Task<Result<Undrain>> undrain_node(ClusterCall* node, NodeRequest request);

// The progress of re-encoding.
struct WorkLeft {
    std::uint64_t bytes_at_start = 0;
    std::uint64_t blobs_left = 0;
    std::uint64_t bytes_left = 0;
    Fields fields() {
        return {{"bytes_at_start", &bytes_at_start},
                {"blobs_left", &blobs_left},
                {"bytes_left", &bytes_left}};
    }
};

struct OptimizeRequest {
    static constexpr std::string_view kActions[] = {"start", "look", "stop"};
    std::string action{};
    Fields fields() { return {Field("do", &action, kRequired).one_of(kActions)}; }
};
struct Optimizing {
    bool running = false;
    std::optional<std::string> profile{};  // this and `left` are absent after a stop
    std::optional<WorkLeft> left{};
    Fields fields() { return {{"running", &running}, {"profile", &profile}, flattened(&left)}; }
};
runtime::Task<Result<Optimizing>> optimize(ClusterCall* node, OptimizeRequest request);

struct ProfileRequest {
    std::string profile{};  // "4+2" or "auto"
    Caller caller = nullptr;
    Fields fields() { return {{"profile", &profile}}; }
};
struct NewProfile {
    ProfileInfo info{};
    bool chosen = false;  // false: the profile is chosen automatically
    Fields fields() { return {flattened(&info), {"chosen", &chosen}}; }
};
runtime::Task<Result<NewProfile>> set_profile(ClusterCall* node, ProfileRequest request);

}  // namespace hamster::admin
