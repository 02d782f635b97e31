#include "operator/operator_scenario.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <list>

#include "admin/ops/site/sites.h"
#include "admin/ops/status.h"
#include "operator/faults.h"
#include "operator/operator.h"
#include "operator/writes.h"
#include "plan.h"
#include "wal/format.h"

namespace hamster::simulation {

namespace racks {

namespace {

constexpr Micros kMetWithin = std::chrono::seconds(40);

struct Shape {
    std::size_t machines;
    std::size_t disks;  // of each
    std::size_t parity;
};
constexpr std::array<std::string_view, 3> kTopologies = {"machine", "cluster", "sites"};

// Every fourth cluster loses a machine, and its operator has no other one.
bool lacks_spare_machines(std::uint64_t seed) { return seed % (4 * kTopologies.size()) == 4; }

// One shape for each site. The topologies take turns.
std::vector<Shape> draw_shapes(std::uint64_t seed) {
    constexpr std::array<Shape, 8> kMachines{
        {{1, 1, 0}, {1, 2, 1}, {1, 2, 1}, {1, 3, 1}, {1, 3, 1}, {1, 4, 1}, {1, 5, 2}, {1, 6, 2}}};
    constexpr std::array<Shape, 4> kClusters{{{3, 1, 1}, {3, 2, 2}, {3, 2, 2}, {5, 1, 2}}};
    // The last of two nodes needs a recovery, after which the other one is given up, not drained.
    constexpr std::array<Shape, 4> kWithoutSpares{{{2, 1, 1}, {2, 1, 1}, {3, 1, 1}, {3, 2, 2}}};
    runtime::Prng random = runtime::Prng::split(seed, "shapes");
    if (lacks_spare_machines(seed)) return {kWithoutSpares[random.below(kWithoutSpares.size())]};
    const Shape machine = kMachines[random.below(kMachines.size())];
    if (seed % kTopologies.size() == 0) return {machine};
    if (seed % kTopologies.size() == 1) return {kClusters[random.below(kClusters.size())]};
    return {random.below(4) == 0 ? kClusters[0] : machine, kMachines[random.below(4)]};
}

RackPlan draw_operator_plan(std::uint64_t seed) {
    runtime::Prng random = runtime::Prng::split(seed, "operator plan");
    RackPlan plan;
    plan.seed = seed;
    plan.has_fast_dir = random.below(4) == 0;
    plan.options = draw_rack_options(random);
    plan.options.buckets.clear();
    // Damage stays latent until a client, a repair or the operator's scrub reads it.
    plan.options.reconcile.scrub_period_ms = reconcile::Options().scrub_period_ms;
    plan.options.s3.lifecycle_day_ms = s3::Settings().lifecycle_day_ms;
    plan.options.transfer.retry.longest = std::chrono::seconds(2);
    plan.options.transfer.retry_failed_every_ms = 5000;
    return plan;
}

class OperatorRun {
  public:
    OperatorRun(Seed seed, bool verbose) : rack_(draw_operator_plan(seed.number), seed, verbose) {
        rack_.is_beyond_promise = true;  // the rack only restarts what has ended, as systemd does
        for (const Shape& shape : draw_shapes(seed.number)) {
            rack_.say(fmt::format(
                "a site of {} machines with {} disks{}{}", shape.machines, shape.disks,
                rack_.plan.has_fast_dir ? " and a fast directory" : "", rack_.plan.threads.text()));
            Site& site = sites_.emplace_back(Site{.rack = &rack_, .parity = shape.parity});
            site.has_spare_machines = !lacks_spare_machines(seed.number);
            while (site.hosts.size() < shape.machines)
                site.hosts.push_back(&rack_.add_host(shape.disks));
            operators_.emplace_back(&site, &sites_.front());
        }
        rack_.report.reached(
            fmt::format("topology.{}", kTopologies[seed.number % kTopologies.size()]));
    }

    RunResult run() {
        for (const auto phase : {&OperatorRun::set_up, &OperatorRun::damage, &OperatorRun::strike,
                                 &OperatorRun::run_without_answers, &OperatorRun::recover,
                                 &OperatorRun::bring_disks_back}) {
            rack_.random = rack_.phases.next("phase");
            if (!rack_.report.failed()) (this->*phase)();
        }
        return rack_.close();
    }

  private:
    void set_up();
    void damage();
    void strike();
    void run_without_answers();
    void recover();
    void bring_disks_back();

    void pair_sites();
    std::string lack_of_second_site();
    void judge_scrub(const Site& site);
    void judge_service(const Site& site, const Operator& its_operator);
    void judge_second_site();
    void demand(const std::string& invariant, const std::function<std::string()>& lack) {
        const std::string left = rack_.until_nothing_lacks(lack, kMetWithin);
        if (!left.empty()) rack_.report.violation(invariant, left);
    }
    Site& first() { return sites_.front(); }
    Site& any_site() { return rack_.chance(65) ? sites_.front() : sites_.back(); }

    Rack rack_;
    std::list<Site> sites_;
    std::list<Operator> operators_;
    Writes writes_{&rack_};
    bool is_clock_due_ = false;
};

void OperatorRun::pair_sites() {
    const Host& second = *sites_.back().hosts.front();
    auto paired = rack_.ask<admin::PairedSite>(
        *first().hosts.front(), "POST /v1/site/pair",
        fmt::format(R"({{"url":"http://{}"}})", second.options.s3_address));
    if (paired)
        paired = rack_.ask<admin::PairedSite>(second, "POST /v1/site/pair",
                                              fmt::format(R"({{"token":"{}"}})", paired->token));
    if (!paired) rack_.report.violation("I10", paired.error().context);
}

std::string OperatorRun::lack_of_second_site() {
    if (sites_.size() == 1) return {};
    const Host* const host = first().serving();
    if (host == nullptr) return "the first site has no leader";
    const auto status = rack_.ask<admin::SiteStatus>(*host, "GET /v1/site");
    if (!status) return status.error().context;
    return status->ready && status->pending == 0
               ? ""
               : fmt::format("the second site is not ready: {}", status->reasons);
}

void OperatorRun::set_up() {
    for (Site& site : sites_) site.found();
    if (rack_.report.failed()) return;
    writes_.make_bucket(first());
    if (sites_.size() > 1) pair_sites();
    for (const bool backs_up : {true, false}) {
        for (const Site& site : sites_) {
            if (!site.wait_until_well())
                return rack_.report.violation("I10", "not all is well without a fault");
        }
        demand("I10", [this] { return writes_.write(first(), 5); });
        demand("I22", [this] { return lack_of_second_site(); });
        for (Site& site : sites_) {
            if (backs_up) site.back_up();
        }
    }
    writes_.record_replicated();
    rack_.pass(std::chrono::seconds(3));
}

void OperatorRun::damage() {
    const bool is_clock_first = rack_.chance(50);
    if (is_clock_first) {
        start_with_wrong_clock(any_site());
        rack_.pass(std::chrono::seconds(8));
        (void)writes_.write(first(), 3);
    }
    is_clock_due_ = !is_clock_first;
    Site& site = any_site();
    inject(site, Fault::kLatentDamage);
    if (rack_.chance(40)) return;
    // Until the log has written its sync mark, damage in the last group looks like a torn write.
    rack_.pass(std::chrono::seconds(1));
    // What a scrub has read, it has repaired, if there is any redundancy.
    const bool has_read_all =
        std::ranges::all_of(site.hosts, [&site](const Host* host) { return site.scrub(*host); });
    rack_.pass(std::chrono::seconds(12));
    if (!has_read_all || site.parity == 0) return;
    judge_scrub(site);
    site.harmed.clear();
    rack_.report.reached("damage.scrubbed");
}

// A log file that is reused keeps old bytes between the end of its groups and its last block.
// Nothing reads them, so a scrub need not find damage there.
bool lies_beyond_log(const FlippedBit& flipped) {
    if (!flipped.path.ends_with(".wal")) return false;
    const std::size_t damaged = flipped.bit / 8;
    std::string intact = flipped.content;
    intact[damaged] = static_cast<char>(intact[damaged] ^ (1 << (flipped.bit % 8)));
    const base::Bytes bytes = base::as_bytes(intact);
    if (bytes.size() < 2 * base::kBlock || damaged >= bytes.size() - base::kBlock) return false;
    const auto header = wal::decode_file_header(bytes.first(base::kBlock));
    if (!header) return false;
    for (std::uint64_t at = base::kBlock; at <= damaged;) {
        const auto group = wal::parse_group_header(bytes.subspan(at), header->seed(), at);
        if (!group) {
            const bool has_trailer =
                wal::is_trailer(bytes.subspan(at, base::kBlock), header->seed(), at);
            return !has_trailer || damaged >= at + base::kBlock;
        }
        at += group->padded();
    }
    return false;
}

// Damage that a scrub has passed over costs data only if the right disk dies next, which is rare.
void OperatorRun::judge_scrub(const Site& site) {
    for (const FlippedBit& one : site.flipped) {
        if (!one.path.ends_with(".wal") && !one.path.starts_with("checkpoints/")) continue;
        const std::string now = one.disk->volume->durable_content(one.path).value_or("");
        const std::size_t up_to_damage = one.bit / 8 + 1;
        if (!now.starts_with(one.content.substr(0, up_to_damage))) continue;
        // The removal of an old checkpoint is not synced, so its durable content may remain.
        if (one.disk->volume->size_of(one.path) == 0) {
            rack_.report.reached("damage.in-a-removed-file");
            continue;
        }
        if (lies_beyond_log(one)) {
            rack_.report.reached("damage.beyond-the-log");
            continue;
        }
        rack_.report.violation(
            "I23", fmt::format("the scrub has read everything, but {} on {} is still damaged",
                               one.path, one.disk->serial));
    }
}

void OperatorRun::strike() {
    for (int i = 0; i < 2; ++i) {
        const auto fault = rack_.chance(20)
                               ? Fault::kDiskDies
                               : static_cast<Fault>(rack_.random.below(kFaultNames.size()));
        writes_.look_up_blobs(first());
        inject(any_site(), i == 0 && !first().has_spare_machines ? Fault::kMachineLost : fault);
        if (rack_.chance(35)) continue;
        rack_.pass(std::chrono::seconds(pick(rack_.random, 1, 8)));
        (void)writes_.write(first(), 2);
    }
    if (is_clock_due_) {
        start_with_wrong_clock(any_site());
    } else if (rack_.chance(60)) {
        rack_.cut_power();
    }
    writes_.read_what_disks_hold(first());
}

// A script or a cautious person may be there first. No loss is announced to them.
void OperatorRun::run_without_answers() {
    for (const repair::Mode mode : {repair::Mode::kDryRun, repair::Mode::kUnattended}) {
        if (!rack_.chance(20)) continue;
        (rack_.chance(65) ? operators_.front() : operators_.back()).run_on_any_host(mode);
    }
}

void OperatorRun::judge_service(const Site& site, const Operator& its_operator) {
    const std::string left = fmt::format("{}", fmt::join(its_operator.unresolved(), "\n  "));
    const bool is_covered = std::ranges::all_of(sites_, &Site::is_within_tolerance);
    if (is_covered && !left.empty())
        rack_.report.violation("I28", "`hamster repair` does not end the trouble: " + left);
    for (const Host* host : site.hosts) {
        if (site.is_lost(*host)) continue;
        if (host->node() == nullptr)
            rack_.report.violation("I28", "`hamster repair` does not bring a node back: " + left);
        const bool had_good_disk = std::ranges::any_of(host->bays, [&site](const Bay& bay) {
            return bay.wish == Wish::kStay && site.images.contains(bay.host->name() + bay.path) &&
                   !site.disturbed.contains(&bay) && !site.broken.contains(&bay);
        });
        if (!site.is_alone() && had_good_disk && host->failed_starts > 0)
            rack_.report.violation(
                "I28", "the member " + host->name() + " has exited: " + host->last_error);
        if (site.serving() == nullptr)
            rack_.report.violation("I28", "`hamster repair` does not bring a leader back: " + left);
    }
}

void OperatorRun::judge_second_site() {
    const Site& second = sites_.back();
    if (second.serving() == nullptr) return;
    if (first().serving() == nullptr) {
        const auto status = rack_.ask<admin::SiteStatus>(*second.serving(), "GET /v1/site");
        if (!status || status->read_only || !second.is_within_tolerance()) return;
        rack_.report.reached("end.promoted");
        return demand("I28", [&] { return writes_.judge_promoted(second); });
    }
    // A quota that is used up shows only when a write fails, so the last writes can raise an alarm.
    const auto copies = [&] { return writes_.judge_copies(first(), second); };
    if (!rack_.until_nothing_lacks(copies, std::chrono::seconds(10)).empty()) {
        rack_.report.reached("advice.after-the-last-writes");
        operators_.back().repair_site();
    }
    // Without redundancy a copy may be gone, but then a report must say so.
    const bool is_covered = std::ranges::all_of(sites_, &Site::is_within_tolerance);
    demand("I24", [&]() -> std::string {
        std::string lack = copies();
        if (lack.empty()) rack_.report.reached("end.sites-equal");
        return is_covered || lack_of_second_site().empty() ? lack : "";
    });
}

void OperatorRun::recover() {
    // The trouble of one site raises alarms at the other, so each operator looks again.
    for (std::size_t round = 0; round < sites_.size(); ++round) {
        for (Operator& one : operators_) one.repair_site();
    }
    judge_service(sites_.front(), operators_.front());
    judge_service(sites_.back(), operators_.back());
    if (first().serving() != nullptr) {
        demand("I28", [this] { return writes_.judge(first(), operators_.front().announced()); });
        demand("I28", [this] { return writes_.write(first(), 2); });
        demand("I29", [this] { return writes_.judge_date_of_last(first()); });
        rack_.report.reached(first().is_within_tolerance() ? "end.within-tolerance"
                                                           : "end.beyond-tolerance");
    }
    if (sites_.size() > 1) judge_second_site();
}

// Disks that the operator has done without turn out to be good.
void OperatorRun::bring_disks_back() {
    bool has_any = false;
    for (Site& site : sites_) {
        for (Bay* bay : site.disks()) {
            if (!site.returning.contains(bay) || site.serving() == nullptr) continue;
            rack_.say("--- " + bay->serial + " is back");
            bay->host->power_off();
            bay->recover();
            site.broken.erase(bay);
            site.returning.erase(bay);
            has_any = true;
        }
    }
    if (!has_any) return;
    rack_.report.reached("disk.returns");
    recover();
}

}  // namespace

}  // namespace racks

RunResult run_operator_seed(Seed seed, bool verbose) {
    return racks::OperatorRun(seed, verbose).run();
}

const std::set<std::string, std::less<>>& expected_operator_points() {
    static const std::set<std::string, std::less<>> points = [] {
        std::set<std::string, std::less<>> all = {"clock.ahead",
                                                  "clock.behind",
                                                  "damage.metadata",
                                                  "damage.scrubbed",
                                                  "damage.shard",
                                                  "disk.returns",
                                                  "end.beyond-tolerance",
                                                  "end.promoted",
                                                  "end.sites-equal",
                                                  "end.within-tolerance",
                                                  "loss.announced",
                                                  "loss.listed",
                                                  "node.member-waits",
                                                  "node.rejoins-without-disks",
                                                  "repair.dry-run",
                                                  "repair.loss-accepted",
                                                  "repair.person-helps",
                                                  "repair.unattended",
                                                  "no-spare.node-drained",
                                                  "no-spare.node-given-up",
                                                  "repair.well"};
        for (const std::string_view name : racks::kFaultNames)
            all.insert(fmt::format("fault.{}", name));
        for (const std::string_view name : racks::kTopologies)
            all.insert(fmt::format("topology.{}", name));
        all.insert(kLargeServerPoint);
        return all;
    }();
    return points;
}

}  // namespace hamster::simulation
