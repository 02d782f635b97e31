// The disks of a member as a part of the status: their rows, joined with what their node says of
// them. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/fields.h"
#include "proto/cluster.pb.h"

namespace hamster::admin {

// Texts are empty, and optional fields null, where the node has not said.
struct DiskStatus {
    static constexpr std::string_view kHealths[] = {"ok",      "degraded", "hangs",  "failed",
                                                    "missing", "opening",  "unknown"};
    static constexpr std::string_view kStates[] = {"joining", "active",     "draining", "drained",
                                                   "dead",    "rebuilding", "rebuilt"};
    std::string disk{};  // "n1/d3"
    std::string disk_id{};
    std::string path{};
    std::string device{};
    std::string serial{};
    std::string model{};
    bool rotational = false;
    std::string health{};  // of the device; unknown: its node is down
    std::string reason{};
    std::string state{};  // in the layout; dead: given up, but there is no place for its shards
    std::uint64_t out_seconds = 0;
    std::string waits_for{};  // what its rebuilding waits for
    std::uint64_t capacity_bytes = 0;
    std::uint64_t unused_bytes = 0;  // stay empty when the other disks are full
    std::optional<std::uint64_t> stored_bytes{};
    std::optional<std::uint64_t> free_bytes{};
    std::optional<std::uint64_t> total_bytes{};
    bool full = false;
    std::uint32_t slots = 0;
    std::uint32_t slots_owed = 0;  // that have moved away, but are not copied yet
    std::uint64_t blobs = 0;       // that only this disk holds
    std::uint64_t shards_to_come = 0;
    std::uint64_t bytes_to_come = 0;
    std::uint64_t beyond_repair = 0;
    std::uint32_t scrub_percent = 0;
    std::string replaces{};  // names of disks
    std::string replaced_by{};
    std::vector<std::string> same_device_as{};
    bool mirror = false;
    bool has_store = false;
    bool unnamed = false;    // the command line of its node does not name its path
    bool read_only = false;  // it has failed, but its shards are read

    [[nodiscard]] bool is_out() const {
        return health == "hangs" || health == "failed" || health == "missing";
    }
    [[nodiscard]] bool is_empty() const { return state == "drained" || state == "rebuilt"; }
    Fields fields() {
        return {{"disk", &disk},
                {"disk_id", &disk_id},
                {"path", &path},
                {"device", &device},
                {"serial", &serial},
                {"model", &model},
                {"rotational", &rotational},
                Field("health", &health).one_of(kHealths),
                {"reason", &reason},
                Field("state", &state).one_of(kStates),
                {"out_seconds", &out_seconds},
                {"waits_for", &waits_for},
                {"capacity_bytes", &capacity_bytes},
                {"unused_bytes", &unused_bytes},
                {"stored_bytes", &stored_bytes, kOrNull},
                {"free_bytes", &free_bytes, kOrNull},
                {"total_bytes", &total_bytes, kOrNull},
                {"full", &full},
                {"slots", &slots},
                {"slots_owed", &slots_owed},
                {"blobs", &blobs},
                {"shards_to_come", &shards_to_come},
                {"bytes_to_come", &bytes_to_come},
                {"beyond_repair", &beyond_repair},
                {"scrub_percent", &scrub_percent},
                {"replaces", &replaces},
                {"replaced_by", &replaced_by},
                {"same_device_as", &same_device_as},
                {"mirror", &mirror},
                {"has_store", &has_store},
                {"read_only", &read_only},
                {"unnamed", &unnamed}};
    }
};

// The copies of its metadata that a node keeps on its own disks.
struct MirrorStatus {
    std::uint32_t wanted = 0;
    std::uint32_t current = 0;
    std::uint32_t survives = 0;
    std::uint32_t starts_without = 0;
    std::string trouble{};
    bool wants_own_devices = false;
    std::string fast_dir{};
    std::string fast_dir_trouble{};
    std::map<std::string, std::string> unused_paths{};  // with the reasons
    Fields fields() {
        return {{"wanted", &wanted},
                {"current", &current},
                {"survives", &survives},
                {"starts_without", &starts_without},
                {"trouble", &trouble},
                {"wants_own_devices", &wants_own_devices},
                {"fast_dir", &fast_dir},
                {"fast_dir_trouble", &fast_dir_trouble},
                {"unused_paths", &unused_paths}};
    }
};

MirrorStatus mirror_status(const proto::MirrorHealth& told);

// "n1/d3"; also for the only disk of a node.
std::string name_of_disk(std::string_view node, std::uint32_t number);
bool is_out_of_use(const proto::DiskHealth& disk);

// By number. Without what only the leader knows of the member, no disk counts as empty.
std::vector<DiskStatus> disk_statuses(const proto::ClusterStatus::Member& member);
// `own` is what a node sees now. It gets its part in the layout from what the leader has said.
std::vector<DiskStatus> with_places(std::vector<DiskStatus> own,
                                    const std::vector<DiskStatus>& of_leader);

// "n1/d3 (/mnt/disk3, /dev/sdd, serial ZX31)"
std::string whereabouts_text(const DiskStatus& disk);
// What becomes of the shards of a disk that is down or leaves. Empty: nothing is known.
std::string fate_text(const DiskStatus& disk);
// One for each device that several of these disks lie on, and one if that is not known.
std::vector<std::string> shared_device_notes(const std::vector<DiskStatus>& disks);

}  // namespace hamster::admin
