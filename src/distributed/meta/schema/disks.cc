#include "meta/schema/disks.h"

#include <algorithm>
#include <set>
#include <string_view>

namespace hamster::meta {

std::vector<proto::Disk> disks_of(const proto::Node& node) {
    if (!node.disks().empty()) return {node.disks().begin(), node.disks().end()};
    proto::Disk only;
    only.set_disk_id(node.node_id());
    only.set_number(1);
    only.set_capacity_bytes(node.capacity_bytes());
    return {only};
}

base::DiskId disk_id_of(const proto::Disk& disk) {
    return base::DiskId::from_bytes(disk.disk_id()).value_or(base::DiskId{});
}

std::optional<proto::Disk> find_disk(const proto::Node& node, const base::DiskId& disk) {
    if (node.disks().empty() && node.node_id() == disk.view()) return disks_of(node).front();
    for (const proto::Disk& one : node.disks()) {
        if (one.disk_id() == disk.view()) return one;
    }
    return std::nullopt;
}

std::string disk_name(const proto::Node& node, const proto::Disk& disk) {
    return node.disks().empty() ? node.name() : node.name() + "/d" + std::to_string(disk.number());
}

const proto::Disk* replacement_of(const proto::Node& node, const proto::Disk& disk) {
    for (const proto::Disk& other : node.disks()) {
        if (other.state() == proto::Disk::ACTIVE && other.replaces() == disk.disk_id()) {
            return &other;
        }
    }
    return nullptr;
}

bool is_leaving(const proto::Node& node, const proto::Disk& disk) {
    return node.leaving() || disk.state() == proto::Disk::DRAINING ||
           replacement_of(node, disk) != nullptr;
}

std::optional<std::string> disks_error(const proto::Node& node) {
    std::set<std::string_view> ids;
    std::set<std::string_view> replaced;
    std::uint32_t last = 0;
    for (const proto::Disk& disk : node.disks()) {
        if (!disk.replaces().empty()) {
            if (!ids.contains(disk.replaces())) return "a disk can only replace an older one";
            replaced.insert(disk.replaces());
        }
        if (disk_id_of(disk).is_zero() || !ids.insert(disk.disk_id()).second) {
            return "each disk needs an id of its own";
        }
        if (disk.number() <= last) return "each disk needs a number of its own";
        last = disk.number();
        if (std::max({disk.path().size(), disk.device().size(), disk.serial().size()}) >
            kMaxDiskTextBytes) {
            return "the path, device or serial number of a disk is too long";
        }
    }
    if (ids.size() - replaced.size() > kMaxDisks || replaced.size() > kMaxDisks) {
        return "a node can have " + std::to_string(kMaxDisks) + " disks: remove one first";
    }
    return std::nullopt;
}

DiskMap::DiskMap(std::span<const proto::Node> members) {
    for (const proto::Node& member : members) add(member);
}

void DiskMap::add(const proto::Node& member) {
    const auto node = base::NodeId::from_bytes(member.node_id()).value_or(base::NodeId{});
    for (const proto::Disk& disk : disks_of(member)) {
        disks_[disk_id_of(disk)] = {node, disk, disk_name(member, disk), is_leaving(member, disk)};
    }
}

const DiskMap::Entry* DiskMap::find(const base::DiskId& disk) const {
    const auto found = disks_.find(disk);
    return found == disks_.end() ? nullptr : &found->second;
}

base::NodeId DiskMap::node_of(const base::DiskId& disk) const {
    const Entry* entry = find(disk);
    return entry == nullptr ? base::node_of_first(disk) : entry->node;
}

std::string DiskMap::name_of(const base::DiskId& disk) const {
    const Entry* entry = find(disk);
    return entry == nullptr ? disk.hex() : entry->name;
}

}  // namespace hamster::meta
