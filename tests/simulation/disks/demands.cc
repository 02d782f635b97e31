#include "disks/demands.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>

#include "disks/caretaker.h"
#include "disks/truth.h"

namespace hamster::simulation::racks {

namespace {

// Each start waits for the disks that hang, and a node with too few disks starts three times.
constexpr Micros kServesWithin = std::chrono::seconds(90);
constexpr Micros kNoticedWithin = std::chrono::seconds(15);
// For a dozen requests. Less than a retry, and than any limit for a disk.
constexpr Micros kPromptWithin = std::chrono::milliseconds(490);
constexpr Micros kWholeWithin = std::chrono::seconds(240);

// If a flaky disk decides whether a node has enough disks, it can spoil any start, and can work
// just while the node is told to do without it. Three starts are not enough then.
Micros time_to_serve(Rack& rack) {
    const bool needs_luck = std::ranges::any_of(rack.bays(), [](const Bay* bay) {
        return bay->ailment == Ailment::kFlaky && bay->host->lacks_majority();
    });
    if (needs_luck) rack.report.reached("start.flaky-disk-decides-majority");
    return needs_luck ? 3 * kServesWithin : kServesWithin;
}

void try_can_stop(Rack& rack, Tenants& tenants) {
    Host& host = *rack.any_of(rack.able());
    const auto verdict = rack.ask<admin::StopVerdict>(
        host, "POST /v1/cluster/can-stop", fmt::format(R"({{"node":"{}"}})", host.name()));
    if (!verdict || !verdict->can_stop) return rack.report.reached("verdict.no");
    rack.report.reached("verdict.yes");
    host.wants_up = false;
    rack.stop(host);
    demand_reads(rack, tenants);
    demand_writes(rack, tenants);
    host.wants_up = true;
}

void try_another_disk(Rack& rack, Tenants& tenants) {
    std::vector<Bay*> well = rack.bays();
    std::erase_if(well, [](const Bay* bay) {
        return bay->ailment != Ailment::kNone || bay->wish != Wish::kStay;
    });
    if (well.empty()) return;
    Bay& bay = *rack.any_of(well);
    rack.report.reached("verdict.another-disk");
    rack.say("the status promises that one more disk may die");
    rack.strike(bay, Ailment::kDead);
    if (rack.chance(50)) rack.cut_power();
    if (!bay.host->is_lost()) demand_reads(rack, tenants);
    bay.recover();
}

}  // namespace

void demand_reads(Rack& rack, Tenants& tenants) {
    const std::string failed = rack.until_nothing_lacks(
        [&] {
            for (const Host* host : rack.able()) {
                if (std::string lack = tenants.list(*host); !lack.empty()) return lack;
            }
            return tenants.read_all(*rack.any_of(rack.able()));
        },
        time_to_serve(rack));
    if (!failed.empty()) rack.report.violation("I1", "not all can be read: " + failed);
}

void demand_writes(Rack& rack, Tenants& tenants) {
    // A body needs two disks, which in a cluster are of two machines.
    std::set<std::string> places;
    for (const Bay* bay : rack.bays()) {
        if (bay->ailment != Ailment::kNone || bay->wish != Wish::kStay) continue;
        if (!bay->host->wants_up) continue;
        places.insert(rack.hosts.size() > 1 ? bay->host->name() : bay->serial);
    }
    const bool with_bodies = places.size() > 1 || rack.bays().size() == 1;
    const Host& host = *rack.any_of(rack.able());
    const std::string failed = rack.until_nothing_lacks(
        [&] { return tenants.write_some(host, with_bodies); }, time_to_serve(rack));
    if (!failed.empty()) rack.report.violation("I26", "no write is taken: " + failed);
}

void demand_promptness(Rack& rack, Tenants& tenants) {
    for (const auto demand : {demand_reads, demand_writes}) {
        const runtime::Time began = rack.sim.now();
        demand(rack, tenants);
        const Micros took = rack.sim.now() - began;
        if (took <= kPromptWithin) continue;
        rack.report.violation(
            "I26", fmt::format("{} take {} us beside disks that are out of use",
                               demand == demand_reads ? "reads" : "writes", took.count()));
    }
    rack.report.reached("prompt");
}

void demand_whole(Rack& rack, Tenants& tenants) {
    const std::string lack = rack.until_nothing_lacks(
        [&]() -> std::string {
            if (std::string left = pursue_wishes(rack); !left.empty()) return left;
            tenants.stop();
            const std::size_t promised = rack.bays().size() > 1 ? 1 : 0;
            if (least_parity(rack) < promised) return "there are blobs without parity";
            return lack_of_shards(rack);
        },
        kWholeWithin);
    if (!lack.empty()) rack.report.violation("I10", "after healing: " + lack);
    const proto::Layout layout = layout_of(rack);
    rack.say(fmt::format("all is whole, in {}+{}", layout.k(), layout.m()));
    rack.report.reached(fmt::format("profile.{}+{}", layout.k(), layout.m()));
}

void demand_truth(Rack& rack, Tenants& tenants, bool tries) {
    tenants.stop();
    const Host& asked = *rack.any_of(rack.able());
    // Such a disk may be in use at one moment, and out at the next.
    const bool is_steady = std::ranges::all_of(rack.bays(), [](const Bay* bay) {
        return bay->ailment != Ailment::kFlaky && bay->ailment != Ailment::kReadOnly;
    });
    Result<admin::Status> status;
    const std::string untruth = rack.until_nothing_lacks(
        [&] {
            status = rack.ask<admin::Status>(asked, "GET /v1/status");
            return status ? untruth_in(rack, *status) : status.error().context;
        },
        is_steady ? kNoticedWithin : time_to_serve(rack));
    if (!untruth.empty()) {
        return rack.report.violation("I23", "the status of " + asked.name() + ": " + untruth);
    }
    rack.say("status: " + status->assessment.value_or(admin::Assessment{}).summary);
    if (!tries || !is_steady || rack.report.failed()) return;
    if (rack.able().size() > 1 && rack.chance(60)) return try_can_stop(rack, tenants);
    if (promises_another_disk(*status)) try_another_disk(rack, tenants);
}

}  // namespace hamster::simulation::racks
