// The admin operations behind `hamster disk`: list, add, replace, drain and remove the disks of any
// member, and overrule the verdict that a disk is dying. Work that only the disk's node can do is
// forwarded to it (own_disks.h).
//
// A request names a disk as "n1/d3" or by its id; or as "d3" or by its path, together with `node`.
// An empty `node` means the node that receives the request.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/operation.h"
#include "admin/ops/disks/disk_status.h"
#include "admin/ops/layout.h"
#include "admin/ops/members.h"

namespace hamster::admin {

struct DisksRequest {
    std::string node{};
    Fields fields() { return {{"node", &node}}; }
};

struct NodeDisks {
    std::string node{};
    std::string host{};
    bool up = false;
    std::vector<DiskStatus> disks{};
    std::optional<MirrorStatus> mirrors{};
    Fields fields() {
        return {{"node", &node},
                {"host", &host},
                {"up", &up},
                {"disks", &disks},
                {"mirrors", &mirrors, kOrNull}};
    }
};
struct DiskList {
    std::vector<NodeDisks> nodes{};
    std::optional<LayoutStatus> layout{};
    std::string incomplete{};  // why only the local node is listed, without layout data
    Fields fields() {
        return {{"nodes", &nodes}, {"layout", &layout, kOrNull}, {"incomplete", &incomplete}};
    }
};
// Here an empty `node` means all.
runtime::Task<Result<DiskList>> list_disks(WholeCall* call, DisksRequest request);

// An empty directory that can become a disk.
struct FreePath {
    std::string path{};
    std::string device{};
    std::string serial{};
    std::string model{};
    std::uint64_t total_bytes = 0;
    Fields fields() {
        return {{"path", &path},
                {"device", &device},
                {"serial", &serial},
                {"model", &model},
                {"total_bytes", &total_bytes}};
    }
};
struct FreePaths {
    std::string node{};
    std::vector<FreePath> paths{};
    Fields fields() { return {{"node", &node}, {"paths", &paths}}; }
};
runtime::Task<Result<FreePaths>> list_free_paths(DiskCall* node, DisksRequest request);

struct AddDiskRequest {
    std::string node{};
    std::string path{};
    bool same_device = false;
    Caller caller = nullptr;
    Fields fields() {
        return {{"node", &node},
                {"path", &path, kRequired},
                {"same_device", &same_device, kNeedsSocket}};
    }
};
struct AddedDisk {
    std::string disk{};
    std::string disk_id{};
    std::string path{};
    std::string device{};
    std::string serial{};
    std::uint64_t capacity_bytes = 0;
    std::string replaces{};
    bool unnamed = false;  // the node's command line does not name the path
    Fields fields() {
        return {{"disk", &disk},         {"disk_id", &disk_id}, {"path", &path},
                {"device", &device},     {"serial", &serial},   {"capacity_bytes", &capacity_bytes},
                {"replaces", &replaces}, {"unnamed", &unnamed}};
    }
};
// Only the control socket of the disk's own node may name an arbitrary path; see free_paths.h.
runtime::Task<Result<AddedDisk>> add_disk(DiskCall* node, AddDiskRequest request);

struct ReplaceDiskRequest {
    std::string node{};
    std::string disk{};
    std::string path{};  // empty: where the old one was
    bool same_device = false;
    Caller caller = nullptr;
    Fields fields() {
        return {{"node", &node},
                {"disk", &disk, kRequired},
                {"path", &path},
                {"same_device", &same_device, kNeedsSocket}};
    }
};
// The old disk is removed automatically once it is empty.
runtime::Task<Result<AddedDisk>> replace_disk(DiskCall* node, ReplaceDiskRequest request);

struct DrainDiskRequest {
    std::string node{};
    std::string disk{};
    bool agreed = false;
    Fields fields() { return {{"node", &node}, {"disk", &disk, kRequired}, {"agreed", &agreed}}; }
};
struct DiskDrain {
    std::string disk{};
    std::string disk_id{};
    bool draining = false;
    std::optional<DrainQuestion> question{};  // if set, nothing was done; repeat with `agreed`
    Fields fields() {
        return {{"disk", &disk},
                {"disk_id", &disk_id},
                {"draining", &draining},
                {"question", &question}};
    }
};
runtime::Task<Result<DiskDrain>> drain_disk(DiskCall* node, DrainDiskRequest request);

struct DiskRequest {
    std::string node{};
    std::string disk{};
    Fields fields() { return {{"node", &node}, {"disk", &disk, kRequired}}; }
};
runtime::Task<Result<DiskDrain>> undrain_disk(DiskCall* node, DiskRequest request);

struct RemoveDiskRequest {
    std::string node{};
    std::string disk{};
    bool lost = false;  // give up the data that only this disk has
    bool agreed = false;
    Fields fields() {
        return {{"node", &node},
                {"disk", &disk, kRequired},
                {"lost", &lost, kNeedsSocket},
                {"agreed", &agreed}};
    }
};
struct DiskRemoval {
    std::string disk{};
    std::string disk_id{};
    std::string path{};
    bool removed = false;
    std::optional<LossQuestion> question{};  // if set, nothing was done; repeat with `agreed`
    Fields fields() {
        return {{"disk", &disk},
                {"disk_id", &disk_id},
                {"path", &path},
                {"removed", &removed},
                {"question", &question}};
    }
};
runtime::Task<Result<DiskRemoval>> remove_disk(DiskCall* node, RemoveDiskRequest request);

struct AcceptDiskRequest {
    std::string disk{};  // empty: the only one of this node
    Fields fields() { return {{"disk", &disk, kIfSet}}; }
};
struct AcceptedDisk {
    std::string node{};
    std::string was_degraded{};  // why; empty: it was not
    std::optional<std::string> disk{};
    Fields fields() { return {{"node", &node}, {"was_degraded", &was_degraded}, {"disk", &disk}}; }
};
// Overrules the node's verdict that a disk is dying or has failed.
runtime::Task<Result<AcceptedDisk>> accept_disk(DiskCall* node, AcceptDiskRequest request);

}  // namespace hamster::admin
