#include "operator/faults.h"

#include <algorithm>
#include <utility>

#include "clusters/disks.h"
#include "plan.h"

namespace hamster::simulation::racks {

namespace {

// Identity files, or the log and checkpoints, or the small files of the metadata.
std::vector<std::string> files_to_damage(Rack& rack, const Volume& volume) {
    if (rack.chance(15))
        return {rack.any_of<std::string>(
            {"cluster.secret", "hamster.format", "node.key", "node.crt", "ca.crt", "disk.label"})};
    const auto dir =
        rack.any_of<std::string>({"meta/log", "meta/log", "meta/log", "checkpoints", "meta"});
    std::vector<std::string> paths;
    for (const std::string& name : volume.durable_names(dir)) {
        if (rack.chance(70)) paths.push_back(fmt::format("{}/{}", dir, name));
    }
    return paths;
}

void damage_unnoticed(Site& site, Bay& disk) {
    Rack& rack = *site.rack;
    Volume& volume = *disk.volume;
    site.harmed.insert(&disk);
    if (rack.chance(35)) {
        for (const LyingSlice& slice : slices_on(volume)) {
            if (!rack.chance(40) || volume.size_of(slice.path) < slice.payload_at + slice.length)
                continue;
            rack.say(fmt::format("a shard of {} rots on {}", slice.shard.blob.hex(), disk.serial));
            volume.flip_bit(slice.path, (slice.payload_at + rack.random.below(slice.length)) * 8);
            rack.report.reached("damage.shard");
        }
        return;
    }
    for (const std::string& path : files_to_damage(rack, volume)) {
        // Most of a log file is padding, where damage does no harm.
        const std::string content = volume.durable_content(path).value_or("");
        std::vector<std::size_t> used;
        for (std::size_t at = 0; at < std::min(content.size(), volume.size_of(path)); ++at) {
            if (content[at] != '\0' && content[at] != '\xff') used.push_back(at);
        }
        // Damage in the last group of a log cannot be told from a torn write.
        if (path.ends_with(".wal")) used.resize(used.size() * 4 / 5);
        if (used.empty()) continue;
        const std::uint64_t bit = rack.any_of(used) * 8 + rack.random.below(8);
        rack.say(fmt::format("byte {} of {} rots on {}", bit / 8, path, disk.serial));
        volume.flip_bit(path, bit);
        site.flipped.push_back({&disk, path, bit, volume.durable_content(path).value_or("")});
        rack.report.reached("damage.metadata");
    }
}

void destroy(Site& site, Bay& disk) {
    disk.recover();
    site.rack->strike(disk, Ailment::kDead);
    site.returning.erase(&disk);
    site.broken.insert(&disk);
    site.harmed.insert(&disk);
}

void roll_back(Site& site, Bay& disk) {
    if (disk.ailment != Ailment::kNone || !site.images.contains(disk.host->name() + disk.path))
        return;
    disk.host->power_off();
    site.restore_image(disk);
    site.harmed.insert(&disk);
    site.was_rolled_back = true;
}

void disturb(Site& site, Bay& disk, Ailment ailment) {
    site.rack->strike(disk, ailment);
    site.disturbed.insert(&disk);
}

}  // namespace

void inject(Site& site, Fault fault) {
    Rack& rack = *site.rack;
    std::vector<Bay*> well = site.disks();
    std::erase_if(well, [](const Bay* bay) { return bay->ailment != Ailment::kNone; });
    if (well.empty()) return;
    Bay& disk = *rack.any_of(well);
    Host& host = *disk.host;
    const std::string_view name = kFaultNames[std::to_underlying(fault)];
    rack.say(fmt::format("--- {}: {}", name, disk.serial));
    rack.report.reached(fmt::format("fault.{}", name));
    switch (fault) {
        case Fault::kDiskDies:
            return destroy(site, disk);
        case Fault::kDiskUnplugged:
            return disturb(site, disk, rack.chance(70) ? Ailment::kUnmounted : Ailment::kDead);
        case Fault::kDiskSeemsDead:
            site.returning.insert(&disk);
            site.broken.insert(&disk);
            return disturb(site, disk, Ailment::kDead);
        case Fault::kReadOnly:
            // The only disk of a node can be mounted for writing again.
            if (host.bays.size() > 1) {
                site.broken.insert(&disk);
                site.harmed.insert(&disk);
            }
            return disturb(site, disk, Ailment::kReadOnly);
        case Fault::kQuota:
            disturb(site, disk, Ailment::kFull);
            if (rack.chance(70)) {
                runtime::sim::DiskFaults faults{.capacity_bytes = disk.bytes};
                faults.quota_bytes = disk.volume->allocated_bytes();
                disk.volume->set_faults(faults);
            }
            return;
        case Fault::kOldImage:
            return roll_back(site, disk);
        case Fault::kSnapshot:
            for (Bay& bay : host.bays) roll_back(site, bay);
            return;
        case Fault::kMachineLost:
            for (Bay& bay : host.bays) destroy(site, bay);
            [[fallthrough]];
        case Fault::kMachineDown:
            for (const Bay& bay : host.bays) site.disturbed.insert(&bay);
            host.wants_up = false;
            return host.power_off();
        case Fault::kPowerCut:
            return rack.cut_power(host, 60);
        case Fault::kLatentDamage:
            return damage_unnoticed(site, disk);
        case Fault::kSmallerProfile:
            if (site.parity < 2) return;
            // New objects survive less now. Older ones are still demanded if the disks hold them.
            site.parity = 1;
            return rack.order(host, "POST /v1/cluster/profile", R"({"profile":"2+1"})");
    }
}

void start_with_wrong_clock(Site& site) {
    Rack& rack = *site.rack;
    const auto days =
        static_cast<std::int64_t>(pick(rack.random, 2, 1500)) * (rack.chance(80) ? 1 : -1);
    const std::vector<Host*> hosts =
        rack.chance(70) ? site.hosts : std::vector{rack.any_of(site.hosts)};
    rack.report.reached(days > 0 ? "clock.ahead" : "clock.behind");
    for (Host* host : hosts) {
        rack.say(fmt::format("--- the clock of {} is wrong by {} days", host->name(), days));
        host->power_off();
        host->machine().set_clock_offset_ms(days * 86'400'000);
    }
    rack.pass(std::chrono::seconds(pick(rack.random, 2, 12)));
    rack.say("the clocks are right again");
    const bool restarts = rack.chance(50);
    for (Host* host : hosts) {
        if (restarts) host->power_off();
        host->machine().set_clock_offset_ms(0);
    }
}

}  // namespace hamster::simulation::racks
