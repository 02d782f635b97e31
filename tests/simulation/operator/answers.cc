#include "operator/answers.h"

#include <algorithm>
#include <utility>

#include "admin/ops/status.h"
#include "operator/remedies.h"

namespace hamster::simulation::racks {

namespace {

// A file system of the machine that is no disk of the node.
constexpr const char* kHomeMount = "/home";

// Null if the machine has no such disk. A name with a slash begins with that of the node.
Bay* bay_named(const Site& site, Host& here, const repair::DiskName& disk) {
    Host* const named = site.rack->host_named(disk.name.substr(0, disk.name.find('/')));
    Host& host = named != nullptr ? *named : here;
    const auto bay = std::ranges::find(host.bays, disk.path, &Bay::path);
    return bay != host.bays.end() ? &*bay : nullptr;
}

bool is_disk_gone(const Site& site, const Bay& bay) {
    if (site.broken.contains(&bay) || bay.wish != Wish::kStay) return true;
    // A disk can work, and yet have lost what its node needs to start.
    return bay.ailment == Ailment::kNone && site.harmed.contains(&bay) &&
           bay.host->node() == nullptr;
}

// Whether none of the disks that the node cannot use will come back.
bool are_unusable_disks_gone(const Site& site, const Host& host) {
    const auto is_broken = [&site](const Bay& bay) { return site.broken.contains(&bay); };
    return !can_help(site, base::Remedy::kCheckDisk, host) &&
           (host.node() == nullptr || std::ranges::any_of(host.bays, is_broken));
}

bool are_disks_gone(const Site& site, Host& host, const std::vector<repair::DiskName>& disks) {
    if (disks.empty()) return are_unusable_disks_gone(site, host);
    return std::ranges::all_of(disks, [&](const repair::DiskName& disk) {
        const Bay* const bay = bay_named(site, host, disk);
        return bay != nullptr ? is_disk_gone(site, *bay) : are_unusable_disks_gone(site, host);
    });
}

bool is_node_gone(const Site& site, const std::string& name) {
    const Host* const host = site.rack->host_named(name);
    if (!std::ranges::contains(site.hosts, host)) return true;  // it was replaced
    if (std::ranges::contains(host->bays, Ailment::kReadOnly, &Bay::ailment) &&
        site.is_lost(*host)) {
        site.rack->report.reached("advice.node-is-only-read-only");
        return false;
    }
    return site.is_lost(*host);
}

bool is_node_gone_or_stuck(const Site& site, const std::string& name) {
    return is_node_gone(site, name) || site.is_stuck(*site.rack->host_named(name));
}

bool has_not_helped(const Site& site, const Host& host, base::Remedy remedy) {
    if (remedy != base::Remedy::kStartNodes) return !can_help(site, remedy, host);
    // To start a node includes running `hamster repair` there.
    return std::ranges::all_of(site.hosts, [&](const Host* other) {
        return other == &host || other->node() != nullptr || site.is_lost(*other) ||
               site.is_stuck(*other);
    });
}

// It keeps the side that has a leader.
bool is_side_given_up(const Site& site, const Host& host) {
    if (site.serving() == nullptr) return false;
    const auto status = site.rack->ask<admin::Status>(host, "GET /v1/status");
    return status && !status->here.ready;
}

repair::Answer offer_new_disk(Site& site, Host& host, const std::vector<repair::DiskName>& disks) {
    Bay* old = disks.empty() ? nullptr : bay_named(site, host, disks.front());
    for (Bay& bay : host.bays) {
        if (old == nullptr && site.broken.contains(&bay) && bay.wish == Wish::kStay) old = &bay;
    }
    if (old == nullptr || old->wish != Wish::kStay || !is_disk_gone(site, *old)) return {};
    const auto spare = std::ranges::find(host.bays, Wish::kGone, &Bay::wish);
    Bay& fresh = spare != host.bays.end() ? *spare : site.rack->add_bay(host);
    fresh.wish = Wish::kGone;  // until the node has taken it
    site.offered = {.old = old, .fresh = &fresh};
    return {.is_yes = true, .path = fresh.path};
}

repair::Answer offer_metadata_backup(const Site& site, const Host& host) {
    host.machine().volume(kHomeMount).write_file("saved/metadata", site.metadata_backup);
    return {.is_yes = true, .path = fmt::format("{}/saved/metadata", kHomeMount)};
}

repair::Answer offer_saved_keys(const Site& site, const Host& host) {
    const auto saved = site.saved_keys.find(host.name());
    if (saved == site.saved_keys.end()) return {};
    for (const auto& [name, content] : saved->second)
        host.machine().volume(kHomeMount).write_file("saved/keys/" + name, content);
    return {.is_yes = true, .path = fmt::format("{}/saved/keys", kHomeMount)};
}

}  // namespace

repair::Answer answer_truthfully(Site& site, const Site& first, Host& host,
                                 const repair::Question& question) {
    using repair::Topic;
    switch (question.topic) {
        case Topic::kDisksGone:
            return {.is_yes = are_disks_gone(site, host, question.disks)};
        case Topic::kNodesGone:
            // A node without any disk does not know its name.
            if (question.nodes.empty()) return {.is_yes = is_node_gone(site, host.name())};
            return {.is_yes = std::ranges::all_of(question.nodes, [&site](const std::string& name) {
                        return is_node_gone(site, name);
                    })};
        case Topic::kNodesCannotVote:
            return {.is_yes = std::ranges::all_of(question.nodes, [&site](const std::string& name) {
                        return is_node_gone_or_stuck(site, name);
                    })};
        case Topic::kNoReplacement:
            return {.is_yes = !site.has_spare_machines};
        case Topic::kOnlyNode:
            return {.is_yes = site.is_alone()};
        case Topic::kDidNotHelp:
            return {.is_yes = question.remedy && has_not_helped(site, host, *question.remedy)};
        case Topic::kSideGivenUp:
            return {.is_yes = is_side_given_up(site, host)};
        case Topic::kFirstSiteLost:
            return {.is_yes = std::ranges::all_of(
                        first.hosts, [&first](const Host* one) { return first.is_lost(*one); })};
        case Topic::kNothingNewer:
            return {.is_yes = !can_help(site, base::Remedy::kReconnectDisks, host) &&
                              !can_help(site, base::Remedy::kStartNodes, host)};
        case Topic::kOriginalStopped:
        case Topic::kTimeRight:  // the clocks are right again before the operator comes
        case Topic::kLocksSetAgain:
        case Topic::kAcceptLoss:
            return {.is_yes = true};
        case Topic::kNewDisk:
            return offer_new_disk(site, host, question.disks);
        case Topic::kMetadataBackup:
            return offer_metadata_backup(site, host);
        case Topic::kSavedKeys:
            return offer_saved_keys(site, host);
    }
    std::unreachable();
}

}  // namespace hamster::simulation::racks
