// Looks up the disks of the cluster's members in their metadata rows (proto::Node), by node or by
// disk id. A disk is a directory that a node stores in; a device is the hardware below it. A row
// that lists no disks stands for a node with one: number 1, with the id and the capacity of the
// node. Pure; any thread.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/disk_id.h"
#include "proto/records.pb.h"

namespace hamster::meta {

// The most disks of one node. A disk that is being replaced does not count.
inline constexpr std::size_t kMaxDisks = 60;
// The longest path, device name or serial number.
inline constexpr std::size_t kMaxDiskTextBytes = 4096;

// Returns the node's disks in the order of their numbers. There is always at least one.
std::vector<proto::Disk> disks_of(const proto::Node& node);
// Returns zero if the id is malformed.
base::DiskId disk_id_of(const proto::Disk& disk);
std::optional<proto::Disk> find_disk(const proto::Node& node, const base::DiskId& disk);
// "n1/d3"; "n1" if the row lists no disks.
std::string disk_name(const proto::Node& node, const proto::Disk& disk);
// The active disk of the node that replaces this one. Null: there is none.
const proto::Disk* replacement_of(const proto::Node& node, const proto::Disk& disk);
// Whether the disk is to be emptied: it or its node is being drained, or another disk replaces it.
bool is_leaving(const proto::Node& node, const proto::Disk& disk);
// Returns a message that says what is malformed about the row's disks; nullopt if nothing is.
std::optional<std::string> disks_error(const proto::Node& node);

// All disks of some members, by id.
class DiskMap {
  public:
    struct Entry {
        base::NodeId node;
        proto::Disk disk;
        std::string name;
        bool is_leaving = false;
        [[nodiscard]] bool is_dead() const { return disk.state() == proto::Disk::DEAD; }
    };

    DiskMap() = default;
    explicit DiskMap(std::span<const proto::Node> members);
    void add(const proto::Node& member);

    // Returns null if the disk or its node was removed, or the disk is newer than these rows.
    [[nodiscard]] const Entry* find(const base::DiskId& disk) const;
    // An unknown disk id is taken for that of a node's first disk, which equals the node's id.
    [[nodiscard]] base::NodeId node_of(const base::DiskId& disk) const;
    // Returns the id as text if the disk is unknown.
    [[nodiscard]] std::string name_of(const base::DiskId& disk) const;
    [[nodiscard]] const std::map<base::DiskId, Entry>& all() const { return disks_; }

  private:
    std::map<base::DiskId, Entry> disks_;
};

}  // namespace hamster::meta
