// The status of each disk of a member, for `hamster status`, `hamster disk list` and the alarms. It
// joins the disk's row in the metadata with the health that its node has reported, and has the
// texts that describe a disk to people. No I/O.
//
// A disk is a directory that a node stores in, and its device is the hardware below it. The layout
// assigns slots to disks; a slot is one shard position in a placement group of blobs (object
// bodies).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/fields.h"
#include "admin/ops/states.h"
#include "proto/cluster.pb.h"

namespace hamster::admin {

// Texts are empty, and optional fields null, where the node has reported nothing.
struct DiskStatus {
    std::string disk{};
    std::string disk_id{};
    std::string path{};
    std::string device{};
    std::string serial{};
    std::string model{};
    bool rotational = false;
    OpenEnum<DeviceHealth> health{};  // of the device; unknown: its node is down
    std::string reason{};
    OpenEnum<DiskState> state{};
    std::uint64_t out_seconds = 0;
    std::string waits_for{};
    std::uint64_t capacity_bytes = 0;
    std::uint64_t unused_bytes = 0;
    std::optional<std::uint64_t> stored_bytes{};
    std::optional<std::uint64_t> free_bytes{};
    std::optional<std::uint64_t> total_bytes{};
    bool full = false;
    std::uint32_t slots = 0;
    std::uint32_t slots_pending = 0;
    std::uint64_t blobs = 0;
    std::uint64_t shards_to_come = 0;
    std::uint64_t bytes_to_come = 0;
    std::uint64_t beyond_repair = 0;
    std::uint32_t scrub_percent = 0;
    std::string replaces{};
    std::string replaced_by{};
    std::vector<std::string> same_device_as{};
    bool mirror = false;
    bool has_store = false;
    bool unnamed = false;
    bool read_only = false;
    bool lacks_segments = false;

    [[nodiscard]] bool is_out() const {
        return health == DeviceHealth::kHangs || health == DeviceHealth::kFailed ||
               health == DeviceHealth::kMissing;
    }
    [[nodiscard]] bool is_empty() const {
        return state == DiskState::kDrained || state == DiskState::kRebuilt;
    }
    Fields fields() {
        return {
            {"disk", &disk,
             "The name of the disk, such as `n1/d3`. A node never uses a number twice."},
            {"disk_id", &disk_id, "The id of the disk, in hex."},
            {"path", &path, "Its directory, as seen last. Empty: not known."},
            {"device", &device,
             "Such as `/dev/sdc`, as seen last. Empty: not known. With `unknown:` or `zfs:` it "
             "names only the file system."},
            {"serial", &serial, "The serial number of the device. Empty: not known."},
            {"model", &model, "The model of the device. Empty: not known."},
            {"rotational", &rotational, "The kernel takes it for a hard disk."},
            {"health", &health,
             "How the device is. With `hangs`, `failed` and `missing` it is down."},
            {"reason", &reason, "Why its health is not `ok`."},
            {"state", &state,
             "Its part in the layout. `dead`: it is given up, but its shards have no other "
             "place yet. `drained` and `rebuilt`: it can be removed."},
            {"out_seconds", &out_seconds, "How long it has been down."},
            {"waits_for", &waits_for,
             "Why it is not rebuilt, used or emptied yet. Empty: no reason."},
            {"capacity_bytes", &capacity_bytes, "The size with which the layout counts it."},
            {"unused_bytes", &unused_bytes, "What stays empty on it when other disks are full."},
            {"stored_bytes", &stored_bytes, "The size of the shards on it.", kOrNull},
            {"free_bytes", &free_bytes, "The free space of its file system.", kOrNull},
            {"total_bytes", &total_bytes, "The size of its file system.", kOrNull},
            {"full", &full, "It takes no new shards for lack of space."},
            {"slots", &slots, "Its slots in the layout."},
            {"slots_owed", &slots_pending,
             "Slots that have moved away from it, but are not copied yet."},
            {"blobs", &blobs, "Blobs that only this disk holds."},
            {"shards_to_come", &shards_to_come,
             "Shards that are still to be copied to it, or repaired on it."},
            {"bytes_to_come", &bytes_to_come, "The size of these shards."},
            {"beyond_repair", &beyond_repair,
             "Shards that it should have, and that cannot be repaired."},
            {"scrub_percent", &scrub_percent, "How far its scrub is."},
            {"replaces", &replaces, "The disk whose place it takes."},
            {"replaced_by", &replaced_by, "The disk that takes its place."},
            {"same_device_as", &same_device_as, "The disks that fail together with it."},
            {"mirror", &mirror, "It has a current copy of the node's metadata."},
            {"has_store", &has_store, "The metadata store lies on it."},
            {"read_only", &read_only,
             "It counts as failed because it takes no writes, but its shards are read."},
            {"lacks_segments", &lacks_segments,
             "It counts as failed because segment files are missing, but it can be read. Only "
             "ListDisks says so, and only of the node that is asked.",
             kIfSet},
            {"unnamed", &unnamed,
             "The settings of its node do not name its path. The node remembers it all the same."}};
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
    std::map<std::string, std::string> unused_paths{};
    Fields fields() {
        return {{"wanted", &wanted, "On how many disks the node wants its metadata."},
                {"current", &current, "On how many it is."},
                {"survives", &survives, "So many more devices may fail, and the metadata is kept."},
                {"starts_without", &starts_without,
                 "So many more may fail, and the node still starts by itself."},
                {"trouble", &trouble, "Why there are fewer copies than wanted."},
                {"wants_own_devices", &wants_own_devices,
                 "The node was not given -same-device, so disks on one device raise an alarm."},
                {"fast_dir", &fast_dir, "The fast directory. Empty: there is none."},
                {"fast_dir_trouble", &fast_dir_trouble, "Why it is not used. Empty: it is."},
                {"unused_paths", &unused_paths,
                 "The paths in its settings that are no disks of the node, each with the reason."}};
    }
};

MirrorStatus mirror_status(const proto::MirrorHealth& told);

// Returns a name such as "n1/d3", also for the only disk of a node.
std::string name_of_disk(std::string_view node, std::uint32_t number);
bool is_out_of_use(const proto::DiskHealth& disk);

// Returns the disks ordered by number. Without the data that only the leader has, no disk counts as
// empty.
std::vector<DiskStatus> disk_statuses(const proto::ClusterStatus::Member& member);
// Adds the disks' state in the layout, as the leader reported it, to `own`: the node's current view
// of its disks.
std::vector<DiskStatus> with_layout_state(std::vector<DiskStatus> own,
                                          const std::vector<DiskStatus>& of_leader);

// Returns a text such as "n1/d3 (/mnt/disk3, /dev/sdd, serial ZX31)".
std::string disk_location_text(const DiskStatus& disk);
// Says what happens to the shards of a disk that is down or being drained. Empty if nothing is
// known.
std::string shard_outlook_text(const DiskStatus& disk);
// Names those of a node's disks that count as separate from another one, although their device is
// unknown. Whatever is said about the loss of disks rests on that assumption, and must say so.
std::vector<std::string> unchecked_disks(const std::vector<DiskStatus>& disks);
// Describes the disks of a node by its row alone.
std::vector<DiskStatus> disks_in_row(const proto::Node& node);
// Returns a note for each device that several of these disks share, and one if that is not known.
std::vector<std::string> shared_device_notes(const std::vector<DiskStatus>& disks);

}  // namespace hamster::admin
