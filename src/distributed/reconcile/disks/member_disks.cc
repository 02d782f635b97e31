#include "reconcile/disks/member_disks.h"

#include <fmt/format.h>

#include <vector>

#include "meta/schema/disks.h"

namespace hamster::reconcile {

Result<MemberDisk> MemberDisks::of(const base::DiskId& disk) {
    if (const auto found = known_.find(disk); found != known_.end()) return found->second;
    const base::NodeId node = context_->node->node_of(disk);
    TRY_ASSIGN(const auto row, view_->node(node));
    known_[disk] = {.node = node};
    if (!row) return known_[disk];
    for (const proto::Disk& one : meta::disks_of(*row)) {
        const bool is_leaving = meta::is_leaving(*row, one) || one.state() == proto::Disk::DEAD;
        known_[meta::disk_id_of(one)] = {true, node, row->leaving(), is_leaving};
    }
    return known_[disk];
}

Result<std::vector<base::DiskId>> disks_of_members(const meta::View& view) {
    TRY_ASSIGN(const auto members, view.nodes());
    std::vector<base::DiskId> disks;
    for (const proto::Node& member : members) {
        for (const proto::Disk& disk : meta::disks_of(member))
            disks.push_back(meta::disk_id_of(disk));
    }
    return disks;
}

Result<std::set<base::DiskId>> dead_or_replaced_disks(const meta::View& view) {
    TRY_ASSIGN(const auto members, view.nodes());
    std::set<std::string> replaced_nodes;
    for (const proto::Node& member : members) replaced_nodes.insert(member.replaces());
    std::set<base::DiskId> disks;
    const auto add = [&disks](const std::string& bytes) {
        if (const auto id = base::DiskId::from_bytes(bytes)) disks.insert(*id);
    };
    for (const proto::Node& member : members) {
        for (const proto::Disk& disk : meta::disks_of(member)) {
            add(disk.replaces());
            if (disk.state() == proto::Disk::DEAD || replaced_nodes.contains(member.node_id())) {
                add(disk.disk_id());
            }
        }
    }
    return disks;
}

std::string advice_for_unreachable_disk(const meta::View& view, const base::DiskId& disk) {
    const auto members = view.nodes().value_or(std::vector<proto::Node>{});
    for (const proto::Node& member : members) {
        for (const proto::Disk& one : member.disks()) {
            if (meta::disk_id_of(one) != disk) continue;
            return fmt::format(
                "disk {0}/d{1} does not answer, and may have shards of this version. Bring it "
                "back. If it is gone for good, replace or drain it, then `hamster disk remove "
                "{0}/d{1} -lost`. If its whole node is gone: `hamster remove {0} -lost`",
                member.name(), one.number());
        }
    }
    return fmt::format(
        "node {} does not answer, and may have shards of this version. "
        "Start it. If it is gone for good: `hamster remove NODE -lost`",
        base::node_of_first(disk).hex());
}

}  // namespace hamster::reconcile
