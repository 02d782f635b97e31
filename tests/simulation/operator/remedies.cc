#include "operator/remedies.h"

#include <algorithm>

#include "admin/ops/members.h"

namespace hamster::simulation::racks {

namespace {

using base::Remedy;

constexpr Micros kDrainsWithin = std::chrono::minutes(3);

// Whether this step, taken on `host`, makes the disk work again.
bool cures(const Site& site, Remedy remedy, const Host& host, const Bay& bay) {
    const bool is_here = bay.host == &host;
    const bool is_read_only = bay.ailment == Ailment::kReadOnly;
    if (remedy == Remedy::kCopyDisk) return is_here && is_read_only;  // also a broken one
    if (site.broken.contains(&bay)) return false;
    if (remedy == Remedy::kCheckDisk) return is_here && (bay.is_away() || is_read_only);
    if (remedy == Remedy::kReconnectDisks) return bay.is_away();
    return remedy == Remedy::kFreeSpace && is_here && bay.ailment == Ailment::kFull;
}

void cure_disks(Site& site, Remedy remedy, Host& host) {
    if (remedy == Remedy::kCopyDisk) {
        if (site.is_lost(host)) site.rack->report.reached("advice.node-is-only-read-only");
        host.power_off();
    }
    for (Bay* bay : site.disks()) {
        if (!cures(site, remedy, host, *bay)) continue;
        // A file system cannot be mounted anew under a process that has nothing else.
        if (bay->is_away() && bay->host->bays.size() == 1) bay->host->power_off();
        site.broken.erase(bay);
        bay->recover();
    }
}

// The advice to replace a node names these two commands for those who have no machine for it.
Result<void> drain_and_remove(Site& site, const Host& leader, const Host& old) {
    Rack& rack = *site.rack;
    TRY(rack.ask(leader, "POST /v1/cluster/drain",
                 fmt::format(R"({{"node":"{}","agreed":true}})", old.name())));
    const std::string removal = fmt::format(R"({{"node":"{}"}})", old.name());
    const auto lack = [&]() -> std::string {
        const auto removed = rack.ask(leader, "POST /v1/cluster/remove", removal);
        return removed ? "" : removed.error().context;
    };
    // If objects cannot be rebuilt without the node, the next repair offers to give it up.
    if (!rack.until_nothing_lacks(lack, kDrainsWithin).empty()) return {};
    site.record_removal(old.name());
    rack.report.reached("no-spare.node-drained");
    return {};
}

Result<void> replace_node(Site& site, Host& old) {
    const Host* const leader = site.serving();
    if (leader == nullptr || leader == &old) return fail(Code::kUnavailable, "no other node leads");
    if (!site.has_spare_machines && site.is_lost(old)) return drain_and_remove(site, *leader, old);
    TRY_ASSIGN(const auto made,
               site.rack->ask<admin::JoinToken>(*leader, "POST /v1/cluster/token"));
    Host& fresh = site.rack->add_host(old.bays.size());
    fresh.bootstrap.token = made.token;
    fresh.options.replaces = old.name();
    fresh.wants_up = true;
    const bool serves =
        site.rack->until([&fresh] { return fresh.node() != nullptr; }, std::chrono::seconds(40));
    Host& unused = serves ? old : fresh;
    unused.wants_up = false;
    if (!serves || site.is_lost(old)) unused.power_off();
    if (!serves) return fail(Code::kUnavailable, fresh.last_error);
    fresh.failed_starts = 0;
    std::ranges::replace(site.hosts, &old, &fresh);
    return {};
}

Result<void> restore_data_directory(Site& site, Host& host) {
    host.power_off();
    host.options.disks.paths.clear();
    for (Bay& bay : host.bays) {
        bay.recover();  // it stands for a new disk at this path
        site.broken.erase(&bay);
        if (site.returning.erase(&bay) > 0) site.harmed.insert(&bay);
        const bool is_in_backup = site.images.contains(host.name() + bay.path);
        bay.wish = is_in_backup ? Wish::kStay : Wish::kGone;
        if (is_in_backup) {
            site.restore_image(bay);
            host.options.disks.paths.push_back(bay.path);
        } else {
            bay.volume = &host.machine().mount_new(bay.path);
        }
    }
    return {};
}

}  // namespace

bool can_help(const Site& site, Remedy remedy, const Host& host) {
    if (remedy == Remedy::kReplaceNode || remedy == Remedy::kRestoreDataDirectory) return true;
    if (remedy == Remedy::kStartNodes) {
        return std::ranges::any_of(
            site.hosts, [&site](const Host* one) { return !one->wants_up && !site.is_lost(*one); });
    }
    return std::ranges::any_of(site.disks(),
                               [&](const Bay* bay) { return cures(site, remedy, host, *bay); });
}

Result<void> carry_out(Site& site, Remedy remedy, Host& host) {
    if (!can_help(site, remedy, host)) return fail(Code::kNotFound, "there is nothing to do");
    if (remedy == Remedy::kReplaceNode) return replace_node(site, host);
    if (remedy == Remedy::kRestoreDataDirectory) return restore_data_directory(site, host);
    if (remedy == Remedy::kStartNodes) {
        for (Host* one : site.hosts) one->wants_up |= !site.is_lost(*one);
    } else {
        cure_disks(site, remedy, host);
    }
    return {};
}

}  // namespace hamster::simulation::racks
