#include "operator/operator.h"

#include <algorithm>
#include <array>
#include <utility>

#include "admin/ops/status.h"
#include "operator/environment.h"
#include "operator/remedies.h"

namespace hamster::simulation::racks {

namespace {

constexpr Micros kComesAfter = std::chrono::seconds(4);
constexpr Micros kTriesAgainAfter = std::chrono::seconds(10);
constexpr Micros kGivesUpAfter = std::chrono::seconds(100);  // without any change
constexpr int kMostRepeats = 2;

// Each run takes these again while their alarm lasts.
constexpr std::array kRepeatedSteps = {base::Remedy::kScrub, base::Remedy::kListLostObjects,
                                       base::Remedy::kVerifySite};

}  // namespace

std::vector<Host*> Operator::reachable_hosts() const {
    std::vector<Host*> hosts = site_.hosts;
    std::erase_if(hosts, [this](const Host* one) { return site_.is_lost(*one) && !one->wants_up; });
    std::ranges::stable_partition(hosts, [](const Host* one) { return one->node() == nullptr; });
    return hosts;
}

repair::Outcome Operator::run_command(Host& host, repair::Mode mode) {
    rack_.say("=== hamster repair on " + host.name());
    HostEnvironment environment(&site_, &first_, &host, mode);
    repair::Outcome outcome = environment.run();
    rack_.say(fmt::format("=== {} {}", outcome.summary, outcome.next ? outcome.next->text : ""));
    for (const auto& [remedy, loss] : environment.agreed()) announced_.insert(loss);
    return outcome;
}

void Operator::run_on_any_host(repair::Mode mode) {
    const std::vector<Host*> hosts = reachable_hosts();
    if (hosts.empty()) return;
    rack_.report.reached(mode == repair::Mode::kDryRun ? "repair.dry-run" : "repair.unattended");
    (void)run_command(*rack_.any_of(hosts), mode);
}

bool Operator::is_progress(const Host& host, std::string_view event) {
    return ++events_[fmt::format("{} at {}", event, host.name())] <= kMostRepeats;
}

void Operator::note_change() {
    visited_.clear();
    last_change_ = rack_.sim.now();
}

bool Operator::do_by_hand(Host& host, const repair::Outcome& outcome) {
    if (!outcome.next || outcome.next->kind != repair::NextAction::Kind::kRemedy ||
        !outcome.next->remedy)
        return false;
    const base::Remedy remedy = *outcome.next->remedy;
    Host* const named = rack_.host_named(outcome.next->node);
    Host& where = named != nullptr ? *named : host;
    if (!std::ranges::contains(site_.hosts, &where) || !can_help(site_, remedy, where))
        return false;
    if (remedy == base::Remedy::kReplaceNode && site_.serving() == nullptr) return false;
    // The other steps each cure a fault, and so cannot go on for ever.
    const bool is_last_resort =
        remedy == base::Remedy::kReplaceNode || remedy == base::Remedy::kRestoreDataDirectory;
    if (is_last_resort && !is_progress(where, admin::remedy_name(remedy))) return false;
    const Result<void> done = carry_out(site_, remedy, where);
    rack_.say(fmt::format("=== by hand at {}: {} -> {}", where.name(), admin::remedy_name(remedy),
                          done ? "done" : done.error().context));
    if (!done) return false;
    rack_.report.reached(fmt::format("remedy.{}", std::to_underlying(remedy)));
    rack_.report.reached("repair.person-helps");
    return true;
}

void Operator::visit(Host& host) {
    const bool has_served = host.node() != nullptr;
    const repair::Outcome outcome = run_command(host, repair::Mode::kInteractive);
    if (rack_.report.failed()) return;
    const bool serves = host.node() != nullptr;
    unexplained_.erase(&host);
    if (!serves && !outcome.next) unexplained_.insert(&host);
    const bool was_stuck = site_.repaired_in_vain.erase(&host) > 0;
    if (do_by_hand(host, outcome)) {
        site_.repaired_in_vain.clear();
        note_change();
        return rack_.pass(kComesAfter);
    }
    bool has_changed = serves && !has_served && is_progress(host, "start");
    for (const repair::TakenStep& step : outcome.steps) {
        if (!step.error.empty() || std::ranges::contains(kRepeatedSteps, step.remedy)) continue;
        has_changed |= is_progress(host, admin::remedy_name(step.remedy));
    }
    if (!serves) {
        site_.repaired_in_vain.insert(&host);
        has_changed |= !was_stuck && is_progress(host, "stuck");  // some answers differ from now on
    }
    if (has_changed) note_change();
    visited_.insert(&host);
    if (!outcome.next || outcome.next->kind != repair::NextAction::Kind::kRepairElsewhere) return;
    const Host* const other = rack_.host_named(outcome.next->node);
    if (visited_.contains(other) && is_progress(*other, "referral")) visited_.erase(other);
}

void Operator::look() {
    unresolved_.clear();
    for (const Host* host : site_.hosts) {
        if (host->node() == nullptr) {
            unresolved_.push_back(fmt::format("{} does not serve: {}", host->name(),
                                              host->wants_up ? host->last_error : "it is off"));
            continue;
        }
        const auto status = rack_.ask<admin::Status>(*host, "GET /v1/status");
        if (!status) {
            unresolved_.push_back(status.error().context);
            continue;
        }
        const admin::Assessment found = status->assessment.value_or(admin::Assessment());
        if (!found.not_known.empty()) unresolved_.push_back(found.not_known);
        for (const admin::Alarm& alarm : found.alarms) {
            if (!is_about_present(alarm)) continue;
            unresolved_.push_back(fmt::format("{} {} at {}: {}", alarm.name, alarm.subject,
                                              host->name(), alarm.text));
        }
    }
    for (const std::string& one : unresolved_) rack_.say("sees: " + one);
}

void Operator::repair_site() {
    events_.clear();
    site_.repaired_in_vain.clear();
    rack_.pass(kComesAfter);
    note_change();
    while (!rack_.report.failed()) {
        std::vector<Host*> due = reachable_hosts();
        std::erase_if(due, [this](const Host* host) { return visited_.contains(host); });
        if (!due.empty()) {
            visit(*due.front());
            continue;
        }
        look();
        if (unresolved_.empty() || rack_.sim.now() - last_change_ > kGivesUpAfter) break;
        rack_.pass(kTriesAgainAfter);
        visited_.clear();
    }
    for (const Host* host : reachable_hosts()) {
        if (host->node() != nullptr || !unexplained_.contains(host)) continue;
        rack_.report.violation("I28", fmt::format("{} does not serve, and `hamster repair` does "
                                                  "not say what is missing: {}",
                                                  host->name(), host->last_error));
    }
}

}  // namespace hamster::simulation::racks
