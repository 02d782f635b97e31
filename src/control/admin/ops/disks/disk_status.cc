#include "admin/ops/disks/disk_status.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "base/node_names.h"
#include "meta/schema/disks.h"
#include "runtime/unresolved_device.h"

namespace hamster::admin {

namespace {

DeviceHealth device_health_of(proto::DiskHealth::State state) {
    switch (state) {
        case proto::DiskHealth::WORKS:
            return DeviceHealth::kOk;
        case proto::DiskHealth::DEGRADED:
            return DeviceHealth::kDegraded;
        case proto::DiskHealth::HANGS:
            return DeviceHealth::kHangs;
        case proto::DiskHealth::FAILED:
            return DeviceHealth::kFailed;
        case proto::DiskHealth::MISSING:
            return DeviceHealth::kMissing;
        case proto::DiskHealth::OPENING:
            return DeviceHealth::kOpening;
        default:
            return DeviceHealth::kUnknown;
    }
}

// An empty field does not overwrite what is known: a dead device reports no serial number any more.
void add_disk_identity(const proto::Disk& disk, DiskStatus* out) {
    out->disk_id = meta::disk_id_of(disk).hex();
    if (!disk.path().empty()) out->path = disk.path();
    if (!disk.device().empty()) out->device = disk.device();
    if (!disk.serial().empty()) out->serial = disk.serial();
    if (out->capacity_bytes == 0) out->capacity_bytes = disk.capacity_bytes();
}

void add_disk_health(const proto::DiskHealth& told, DiskStatus* out) {
    add_disk_identity(told.disk(), out);
    out->model = told.model();
    out->rotational = told.is_rotational();
    out->health = device_health_of(told.state());
    if (told.reason() != "it " + out->health.name()) out->reason = told.reason();
    out->out_seconds = told.out_s();
    if (!told.rebuild_waits_for().empty())
        out->waits_for = "the rebuild waits: " + told.rebuild_waits_for();
    out->mirror = told.is_mirror();
    out->has_store = told.has_store();
    out->unnamed = told.is_unnamed();
    out->read_only = told.is_read_only();
    if (out->is_out()) return;
    out->full = told.is_full();
    if (told.total_bytes() > 0) {
        out->free_bytes = told.free_bytes();
        out->total_bytes = told.total_bytes();
    }
    const proto::Repair& repair = told.repair();
    if (repair.has_held()) out->stored_bytes = repair.held().bytes();
    for (const auto* const some : {&repair.missing(), &repair.moving(), &repair.damaged()}) {
        out->shards_to_come += some->blobs();
        out->bytes_to_come += some->bytes();
    }
    out->beyond_repair = repair.beyond_repair();
    out->scrub_percent = repair.scrub_percent();
}

// A node with one disk reports no list of disks, so the disk's health is derived from the node's.
proto::DiskHealth health_of_only_disk(const proto::Health& health, const proto::Disk& disk) {
    proto::DiskHealth one;
    *one.mutable_disk() = disk;
    one.set_reason(health.disk_degraded());
    if (!one.reason().empty()) one.set_state(proto::DiskHealth::DEGRADED);
    if (const std::string& refusal = health.refusal();
        !refusal.empty() && !refusal.ends_with("full")) {
        one.set_state(refusal.ends_with("hangs") ? proto::DiskHealth::HANGS
                                                 : proto::DiskHealth::FAILED);
        one.set_reason(refusal);
    }
    one.set_free_bytes(health.disk_free_bytes());
    one.set_total_bytes(health.disk_total_bytes());
    one.set_is_full(health.full());
    one.set_has_store(true);
    *one.mutable_repair() = health.repair();
    return one;
}

// Returns the disk's slots, and the count of blobs that only it holds, or nullopt if the leader has
// not reported them.
std::optional<proto::DiskPlaces> places_of_disk(const proto::ClusterStatus::Member& member,
                                                const proto::Disk& disk) {
    for (const proto::DiskPlaces& places : member.disks()) {
        if (places.disk_id() == disk.disk_id()) return places;
    }
    if (!member.node().disks().empty() || member.role() == proto::ClusterStatus::Member::NONE) {
        return std::nullopt;
    }
    proto::DiskPlaces all;
    all.set_slots(member.slots());
    all.set_slots_pending(member.slots_pending());
    all.set_blobs(member.blobs());
    return all;
}

void add_part_in_layout(const proto::ClusterStatus::Member& member, const proto::Disk& row,
                        DiskStatus* out) {
    const proto::Node& node = member.node();
    if (const proto::Disk* const replacement_disk = meta::replacement_of(node, row)) {
        out->replaced_by = name_of_disk(node.name(), replacement_disk->number());
    }
    for (const proto::Disk& other : node.disks()) {
        if (other.disk_id() == row.replaces())
            out->replaces = name_of_disk(node.name(), other.number());
    }
    const bool leaves = meta::is_leaving(node, row);
    const bool is_given_up = row.state() == proto::Disk::DEAD || (leaves && out->is_out());
    if (is_given_up) out->waits_for.clear();
    const auto places = places_of_disk(member, row);
    if (places) {
        out->slots = places->slots();
        out->slots_pending = places->slots_pending();
        out->blobs = places->blobs();
        const std::string& why = places->needed().empty() ? places->hindrance() : places->needed();
        if (!why.empty()) out->waits_for = base::with_node_names(why);
    }
    const bool is_empty =
        places && out->slots + out->slots_pending + out->blobs == 0 && places->needed().empty();
    if (!is_given_up) {
        out->state = !leaves    ? DiskState::kActive
                     : is_empty ? DiskState::kDrained
                                : DiskState::kDraining;
    } else if (is_empty) {
        out->state = DiskState::kRebuilt;
    } else {
        out->state =
            leaves || (places && out->slots == 0) ? DiskState::kRebuilding : DiskState::kDead;
    }
}

}  // namespace

std::string name_of_disk(std::string_view node, std::uint32_t number) {
    return fmt::format("{}/d{}", node, number);
}

bool is_out_of_use(const proto::DiskHealth& disk) {
    return disk.state() == proto::DiskHealth::HANGS || disk.state() == proto::DiskHealth::FAILED ||
           disk.state() == proto::DiskHealth::MISSING;
}

std::vector<DiskStatus> disk_statuses(const proto::ClusterStatus::Member& member) {
    const proto::Node& node = member.node();
    const proto::Health& health = member.health();
    const std::vector<proto::Disk> rows = meta::disks_of(node);
    std::map<std::uint32_t, DiskStatus> by_number;
    // For each disk, the lowest number of the disks on its device; 0 if it is alone there.
    std::map<std::uint32_t, std::uint32_t> shares_with;
    for (const proto::Disk& row : rows) {
        by_number[row.number()].health = DeviceHealth::kUnknown;
        add_disk_identity(row, &by_number[row.number()]);
        shares_with[row.number()] = row.shares_with();
    }
    const bool is_responding = member.is_reachable() && !health.version().empty();
    if (is_responding && health.disks().empty() && rows.size() == 1) {
        add_disk_health(health_of_only_disk(health, rows[0]), &by_number[rows[0].number()]);
    }
    for (const proto::DiskHealth& told : health.disks()) {
        const std::uint32_t number = told.disk().number();
        // Disk numbers are never reused. So a disk without a row was removed if its number has been
        // assigned, and is still joining otherwise.
        const bool is_removed = !by_number.contains(number) && number <= node.last_disk_number();
        if (!is_responding || is_removed) continue;
        add_disk_health(told, &by_number[number]);
        by_number[number].state = DiskState::kJoining;
        shares_with[number] = told.disk().shares_with();
    }
    for (const proto::Disk& row : rows) add_part_in_layout(member, row, &by_number[row.number()]);
    std::vector<DiskStatus> all;
    all.reserve(by_number.size());
    for (auto& [number, disk] : by_number) {
        disk.disk = name_of_disk(node.name(), number);
        const std::uint32_t own = shares_with[number];
        for (const auto& [other, device] : shares_with) {
            if (own == 0 || other == number || device != own) continue;
            disk.same_device_as.push_back(name_of_disk(node.name(), other));
        }
        all.push_back(std::move(disk));
    }
    return all;
}

std::vector<DiskStatus> with_layout_state(std::vector<DiskStatus> own,
                                          const std::vector<DiskStatus>& of_leader) {
    for (DiskStatus& disk : own) {
        const auto told = std::ranges::find(of_leader, disk.disk_id, &DiskStatus::disk_id);
        if (told == of_leader.end()) continue;
        disk.state = told->state;
        if (!told->waits_for.empty()) disk.waits_for = told->waits_for;
        disk.unused_bytes = told->unused_bytes;
        disk.slots = told->slots;
        disk.slots_pending = told->slots_pending;
        disk.blobs = told->blobs;
        disk.replaces = told->replaces;
        disk.replaced_by = told->replaced_by;
    }
    return own;
}

MirrorStatus mirror_status(const proto::MirrorHealth& told) {
    MirrorStatus out{.wanted = told.wanted(),
                     .current = told.current(),
                     .survives = told.survives(),
                     .starts_without = told.starts_without(),
                     .trouble = told.trouble(),
                     .wants_own_devices = told.wants_own_devices(),
                     .fast_dir = told.fast_dir(),
                     .fast_dir_trouble = told.fast_dir_trouble()};
    for (const proto::Pair& path : told.unused_paths())
        out.unused_paths[path.name()] = path.value();
    return out;
}

std::string disk_location_text(const DiskStatus& disk) {
    std::vector<std::string> facts{disk.path, disk.device,
                                   disk.serial.empty() ? "" : "serial " + disk.serial};
    std::erase(facts, "");
    return facts.empty() ? disk.disk : fmt::format("{} ({})", disk.disk, fmt::join(facts, ", "));
}

std::string shard_outlook_text(const DiskStatus& disk) {
    if (disk.is_empty() && disk.replaced_by.empty()) {
        return "its shards are on other disks now: replace or remove it";
    }
    std::vector<std::string> parts;
    if (!disk.replaced_by.empty()) {
        parts.push_back(disk.replaced_by + " is replacing it");
    } else if (disk.state == DiskState::kRebuilding && disk.slots == 0) {
        parts.emplace_back("its shards are being rebuilt on other disks");
    }
    if (!disk.waits_for.empty()) {
        parts.push_back((disk.state == DiskState::kDead ? "not rebuilt yet: " : "") +
                        disk.waits_for);
    }
    return fmt::format("{}", fmt::join(parts, "; "));
}

std::vector<std::string> unchecked_disks(const std::vector<DiskStatus>& disks) {
    std::vector<std::string> names;
    for (const DiskStatus& disk : disks) {
        const bool counts_as_separate = disk.same_device_as.size() + 1 < disks.size();
        if (counts_as_separate && runtime::is_unresolved_device(disk.device))
            names.push_back(disk.disk);
    }
    return names;
}

std::vector<DiskStatus> disks_in_row(const proto::Node& node) {
    proto::ClusterStatus::Member member;
    *member.mutable_node() = node;
    return disk_statuses(member);
}

std::vector<std::string> shared_device_notes(const std::vector<DiskStatus>& disks) {
    std::vector<std::string> notes;
    std::vector<std::string> told;
    for (const DiskStatus& disk : disks) {
        if (disk.same_device_as.empty() || std::ranges::count(told, disk.disk) > 0) continue;
        told.insert(told.end(), disk.same_device_as.begin(), disk.same_device_as.end());
        const bool are_all = disk.same_device_as.size() + 1 == disks.size();
        notes.push_back(
            fmt::format("{}, {} are on one device{}: they fail together, and {}", disk.disk,
                        fmt::join(disk.same_device_as, ", "),
                        disk.device.empty() ? "" : " (" + disk.device + ")",
                        are_all ? "protect against nothing" : "do not protect each other"));
    }
    if (const std::vector<std::string> unchecked = unchecked_disks(disks); !unchecked.empty()) {
        const bool has_zfs = std::ranges::any_of(disks, [](const DiskStatus& disk) {
            return disk.device.starts_with(runtime::kUnresolvedPoolPrefix);
        });
        notes.push_back(fmt::format(
            "not checked: which devices hold {}. What survives holds only if no two disks share a "
            "device. {}",
            fmt::join(unchecked, ", "),
            has_zfs ? "For ZFS, let the node read /run/udev, and restart it"
                    : "Give the node each drive's own mount, not a pool or a share, and let it "
                      "read /sys"));
    }
    return notes;
}

}  // namespace hamster::admin
