// The admin operations on the layout: draining a node, choosing the profile, and re-encoding stored
// objects in the current profile (optimize()). The Raft leader decides all of them. This file also
// has the part of the cluster status that describes the layout.
//
// A blob is the stored bytes of one object or part. A partition is a placement group of blobs, a
// slot is one shard position in a partition, and the layout maps slots to disks. The profile is the
// k+m of the erasure code: "4+2" is 4 data and 2 parity shards.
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
    std::string profile{};
    // How much of these nodes large objects can fill. Without `usable_bytes`, the percentage
    // assumes nodes of equal size.
    std::optional<std::uint32_t> usable_percent{};
    std::optional<std::uint64_t> usable_bytes{};
    std::optional<std::string> survives{};  // "any 2 nodes"
    Fields fields() {
        return {{"profile", &profile, "The numbers of data and parity shards, such as `4+2`."},
                {"usable_percent", &usable_percent,
                 "The part of the disks that large objects can fill."},
                {"usable_bytes", &usable_bytes, "What large objects can fill on these nodes."},
                {"survives", &survives, "What it survives, for people."}};
    }
};

// How many failure domains of each kind can be lost at once.
struct Tolerance {
    std::uint32_t nodes = 0;
    std::uint32_t hosts = 0;
    std::uint32_t zones = 0;
    std::optional<std::uint32_t> disks{};
    Fields fields() {
        return {{"nodes", &nodes, "How many nodes can be lost at once."},
                {"hosts", &hosts, "How many hosts can be lost at once."},
                {"zones", &zones, "How many zones can be lost at once."},
                {"disks", &disks,
                 "How many disks can be lost at once. Absent while each node has one."}};
    }
};

// What is stored in one profile.
struct StoredInProfile {
    std::string profile{};
    std::uint64_t blobs = 0;
    std::uint64_t bytes = 0;
    Fields fields() {
        return {{"profile", &profile, "The numbers of data and parity shards, such as `4+2`."},
                {"blobs", &blobs, "The number of blobs."},
                {"bytes", &bytes, "Their size."}};
    }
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
        return {{"profile", &profile, "The profile that they get."},
                {"since", &since, "When the work began."},
                {"only_without_redundancy", &only_without_redundancy,
                 "It takes only objects that have no redundancy."},
                {"encrypts", &encrypts, "It encrypts objects that are not encrypted."},
                {"bytes_at_start", &bytes_at_start, "What there was to do when it began."},
                {"blobs_left", &blobs_left, "The blobs that are still to do.", kOrNull},
                {"bytes_left", &bytes_left, "The bytes that are still to do.", kOrNull}};
    }
};

// The space of a disk that is still unused when the first other disk is full.
struct UnusedCapacity {
    std::string node{};
    std::uint64_t bytes = 0;
    std::optional<std::string> disk{};
    Fields fields() {
        return {{"node", &node, "The name of the node."},
                {"bytes", &bytes, "What stays empty on this disk when another one is full."},
                {"disk", &disk, "The name of the disk. Absent if its node has only one."}};
    }
};

struct LayoutStatus {
    ProfileInfo current{};  // of new objects
    std::uint64_t version = 0;
    std::uint32_t width = 0;
    std::string pinned{};
    std::optional<Tolerance> tolerates{};
    std::uint32_t slots_moving = 0;
    bool degraded = false;
    std::vector<StoredInProfile> stored{};
    std::optional<ReencodeStatus> reencode{};
    std::string hindrance{};
    std::vector<UnusedCapacity> unused{};
    std::optional<std::uint64_t> fits_bytes{};  // see free_space.h
    std::vector<std::string> unchecked_disks{};
    Fields fields() {
        return {
            flattened(&current),
            {"version", &version, "It grows with each change of the layout."},
            {"width", &width, "The slots of one partition."},
            {"pinned", &pinned, "The profile that the operator chose. Empty: none."},
            {"tolerates", &tolerates, "The failures that this layout survives."},
            {"slots_moving", &slots_moving, "Slots that are on their way to another node."},
            {"degraded", &degraded, "Some object lacks a shard."},
            {"stored", &stored, "What is stored in each profile. Empty while it is being counted."},
            {"reencode", &reencode, "The work of converting objects. Null: there is none.",
             kOrNull},
            {"hindrance", &hindrance, "What the layout waits for. Empty: nothing."},
            {"unused", &unused, "Space that stays empty because the disks differ in size."},
            {"fits_bytes", &fits_bytes,
             "How much more fits, of large objects: after parity, until the first disk is full."},
            {"unchecked_disks", &unchecked_disks,
             "Disks whose device is unknown. The figures for disks assume that they share none "
             "with others."}};
    }
};
LayoutStatus layout_status(const proto::ClusterStatus& cluster);

struct DrainRequest {
    std::string node{};
    bool agreed = false;
    Fields fields() {
        return {{"node", &node, "The name of the node, or its id in hex.", kRequired},
                {"agreed", &agreed, "Go on where the answer would else be a `question`."}};
    }
};
// The consequences of a drain, which the operator must confirm with `agreed`.
struct DrainQuestion {
    ProfileInfo now{};
    ProfileInfo then{};
    std::uint64_t bytes_to_store_anew = 0;
    std::optional<std::uint64_t> disks_left{};
    std::optional<std::string> warning{};
    Fields fields() {
        return {{"now", &now, "The profile before the drain."},
                {"then", &then, "The profile after the drain."},
                {"bytes_to_store_anew", &bytes_to_store_anew,
                 "What must be stored in the new profile."},
                {"disks_left", &disks_left, "How many disks stay. Absent while each node has one."},
                {"warning", &warning, "What else survives less after the drain. Absent: nothing."}};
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
        return {
            {"node", &node, "The name of the node."},
            {"node_id", &node_id},
            {"nodes_left", &nodes_left, "How many nodes stay."},
            {"draining", &draining, "The node now gives its shards away."},
            {"warning", &warning,
             "How objects survive fewer hosts or zones without the node. It does not stop the "
             "drain.",
             kIfSet},
            {"question", &question,
             "If it is there, nothing was done. Send the request again with `agreed` to go on."}};
    }
};
// While any bucket is protected against deletion by an undo window, only a caller with a shell on a
// node may confirm a drain. Apply refuses every drain that lessens redundancy, but cannot see the
// other reasons to ask, such as a lack of room.
Result<bool> may_force_drain(const Call& node);
// `verb` is the one to run on a node instead.
Error forced_drain_error(std::string_view verb);
// If the drain would change the profile and the request lacks `agreed`, nothing is done and the
// response has a `question`.
runtime::Task<Result<Drain>> drain_node(ClusterCall* node, DrainRequest request);

struct Undrain {
    std::string node{};
    std::string node_id{};
    bool draining = false;
    Fields fields() {
        return {{"node", &node, "The name of the node."},
                {"node_id", &node_id},
                {"draining", &draining, "The node now gives its shards away."}};
    }
};
runtime::Task<Result<Undrain>> undrain_node(ClusterCall* node, NodeRequest request);

// The progress of re-encoding.
struct WorkLeft {
    std::uint64_t bytes_at_start = 0;
    std::uint64_t blobs_left = 0;
    std::uint64_t bytes_left = 0;
    Fields fields() {
        return {{"bytes_at_start", &bytes_at_start, "What there was to do when it began."},
                {"blobs_left", &blobs_left, "The blobs that are still to do."},
                {"bytes_left", &bytes_left, "The bytes that are still to do."}};
    }
};

struct OptimizeRequest {
    static constexpr std::string_view kActions[] = {"start", "look", "stop"};
    std::string action{};
    Fields fields() {
        return {
            Field("do", &action, "Begin the work, only see how far it is, or end it.", kRequired)
                .one_of(kActions)};
    }
};
struct Optimizing {
    bool running = false;
    std::optional<std::string> profile{};
    std::optional<WorkLeft> left{};
    Fields fields() {
        return {{"running", &running, "Objects are being converted."},
                {"profile", &profile, "The profile that they get."},
                flattened(&left)};
    }
};
runtime::Task<Result<Optimizing>> optimize(ClusterCall* node, OptimizeRequest request);

struct ProfileRequest {
    std::string profile{};
    Caller caller = nullptr;
    Fields fields() {
        return {{"profile", &profile, "Such as `4+2`, or `auto` to follow the number of disks."}};
    }
};
struct NewProfile {
    ProfileInfo info{};
    bool chosen = false;
    Fields fields() {
        return {
            flattened(&info),
            {"chosen", &chosen, "The operator chose it. False: it follows the number of disks."}};
    }
};
runtime::Task<Result<NewProfile>> set_profile(ClusterCall* node, ProfileRequest request);

std::vector<Operation> layout_operations();

}  // namespace hamster::admin
