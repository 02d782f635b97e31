#include "operator/operator.h"

#include <algorithm>
#include <utility>

#include "admin/ops/status.h"

namespace hamster::simulation::racks {

namespace {

using admin::AlarmId;
using base::When;

constexpr Micros kLooksEvery = std::chrono::seconds(4);
// It gives the store this long before it concludes that a step has not helped.
constexpr Micros kStepHelpsWithin = std::chrono::seconds(40);
constexpr Micros kGivesUpAfter = std::chrono::seconds(100);  // without any step
constexpr int kMostTries = 3;                                // of a step that is refused

// These report past events, or ask for nothing that concerns the data.
constexpr std::array kLastingAlarms = {AlarmId::kDataDamaged, AlarmId::kWriteFailed,
                                       AlarmId::kDiskDying,   AlarmId::kNodeWasRolledBack,
                                       AlarmId::kPathUnused,  AlarmId::kBackupOutdated};

Bay* disk_named(const admin::Status& status, Host& host, const std::string& name) {
    if (!status.cluster || !status.cluster->view) return nullptr;
    for (const admin::MemberStatus& member : status.cluster->view->members) {
        const auto disk = std::ranges::find(member.disks, name, &admin::DiskStatus::disk);
        if (disk == member.disks.end()) continue;
        const auto bay = std::ranges::find(host.bays, disk->path, &Bay::path);
        if (bay != host.bays.end()) return &*bay;
    }
    return nullptr;
}

}  // namespace

void Operator::add_alarms(Host& host, std::vector<Symptom>* symptoms) {
    const auto status = rack_.ask<admin::Status>(host, "GET /v1/status");
    if (!status) return unresolved_.push_back(status.error().context);
    const admin::Assessment found = status->assessment.value_or(admin::Assessment());
    if (!found.not_known.empty()) unresolved_.push_back(found.not_known);
    for (const admin::Alarm& alarm : found.alarms) {
        const auto kinds = admin::alarm_kinds();
        const admin::AlarmKind& kind =
            *std::ranges::find(kinds, alarm.name, &admin::AlarmKind::name);
        const auto about = std::ranges::find(
            rack_.hosts, alarm.subject.substr(0, alarm.subject.find('/')), &Host::name);
        Host* const subject = about == rack_.hosts.end() ? &host : &*about;
        const std::string name =
            fmt::format("{} {} at {}", alarm.name, alarm.subject, subject->name());
        if (std::ranges::contains(*symptoms, name, &Symptom::name)) continue;
        if (!std::ranges::contains(kLastingAlarms, kind.id))
            unresolved_.push_back(name + ": " + alarm.text);
        rack_.report.reached("alarm." + alarm.name);
        if (!std::ranges::contains(site_.hosts, subject)) continue;  // it is being replaced
        symptoms->push_back(
            {name, kind.advice, subject, disk_named(*status, *subject, alarm.subject)});
    }
}

std::vector<Symptom> Operator::look() {
    std::vector<Symptom> symptoms;
    const std::vector<std::string> before = std::exchange(unresolved_, {});
    for (Host* host : site_.hosts) {
        if (host->node() != nullptr) {
            add_alarms(*host, &symptoms);
            continue;
        }
        unresolved_.push_back(fmt::format("{} does not serve: {}", host->name(),
                                          host->wants_up ? host->last_error : "it is off"));
        // Every verb says to start a node that does not run.
        const base::Advice advice = host->wants_up ? base::advice_for(host->obstacle)
                                                   : base::Advice{base::Remedy::kStartNodes};
        symptoms.push_back(
            {fmt::format("start {} at {}", std::to_underlying(host->obstacle), host->name()),
             advice, host});
    }
    for (const std::string& one : unresolved_) {
        if (!std::ranges::contains(before, one)) rack_.say("sees: " + one);
    }
    std::erase_if(seen_since_, [&](const auto& one) {
        return !std::ranges::contains(symptoms, one.first, &Symptom::name);
    });
    for (const Symptom& symptom : symptoms) seen_since_.emplace(symptom.name, rack_.sim.now());
    return symptoms;
}

bool Operator::holds(When condition, const Symptom& symptom) const {
    const auto is_broken = [this](const Bay& bay) { return site_.broken.contains(&bay); };
    const bool has_broken_disk = symptom.disk != nullptr
                                     ? is_broken(*symptom.disk)
                                     : std::ranges::any_of(symptom.host->bays, is_broken);
    const bool stays =
        rack_.sim.now() - std::max(last_step_, seen_since_.at(symptom.name)) >= kStepHelpsWithin;
    switch (condition) {
        case When::kAlways:
        case When::kClocksRight:
        case When::kOriginalGone:
            return true;
        case When::kItStays:
        case When::kNothingNewer:
            return stays;
        case When::kItStaysAlone:
            return stays && site_.is_alone();
        case When::kItStaysInCluster:
            return stays && !site_.is_alone();
        case When::kDiskReadOnly:
            return std::ranges::contains(symptom.host->bays, Ailment::kReadOnly, &Bay::ailment);
        case When::kDiskBroken:
            return has_broken_disk;
        case When::kDiskBrokenAlone:
            return has_broken_disk && site_.is_alone();
        case When::kDisksLost:
            return stays;
        case When::kMostDisksBroken:
            return stays && 2 * std::ranges::count_if(symptom.host->bays, is_broken) >
                                std::ssize(symptom.host->options.disks.paths);
        case When::kNodeLost:  // a disk that can still be read is not lost
            if (!holds(When::kDiskReadOnly, symptom)) return site_.is_lost(*symptom.host);
            if (site_.is_lost(*symptom.host)) rack_.report.reached("advice.node-is-only-read-only");
            return false;
        case When::kVotersLost:
            return stays && !site_.is_lost(*symptom.host);
        case When::kSideGivenUp: {
            // It chooses the side that has a leader.
            if (!stays || site_.serving() == nullptr) return false;
            const auto status = rack_.ask<admin::Status>(*symptom.host, "GET /v1/status");
            return status && !status->here.ready;
        }
        case When::kFirstSiteLost:
            return std::ranges::all_of(first_.hosts,
                                       [this](const Host* host) { return first_.is_lost(*host); });
    }
    std::unreachable();
}

bool Operator::take_step(const Symptom& symptom) {
    for (const base::AdviceStep& step : symptom.advice.steps()) {
        if (!step.remedy || !holds(step.when, symptom)) continue;
        const base::Remedy remedy = *step.remedy;
        const Attempt attempt{symptom.name, remedy};
        if (refusals_[attempt] >= kMostTries || successes_[attempt] >= kMostTries - 1) continue;
        if (successes_[attempt] > 0 && !holds(When::kItStays, symptom)) continue;
        const Result<void> done = carry_out(site_, remedy, symptom);
        if (!done && done.error().code == Code::kNotFound) continue;
        rack_.say(fmt::format("=== for {}: {} -> {}", symptom.name, base::Advice{step}.text(),
                              done ? "done" : done.error().context));
        ++(done ? successes_ : refusals_)[attempt];
        if (!done) continue;
        refusals_.clear();  // what was refused may work now
        announced_.insert(step.loss);
        rack_.report.reached(fmt::format("remedy.{}", std::to_underlying(remedy)));
        return true;
    }
    return false;
}

void Operator::follow_advice() {
    last_step_ = rack_.sim.now();
    refusals_.clear();
    successes_.clear();
    for (int calm_looks = 0; calm_looks < 2 && !rack_.report.failed();) {
        rack_.pass(kLooksEvery);
        const std::vector<Symptom> symptoms = look();
        calm_looks = unresolved_.empty() ? calm_looks + 1 : 0;
        if (std::ranges::any_of(symptoms, [this](const Symptom& one) { return take_step(one); })) {
            last_step_ = rack_.sim.now();
            calm_looks = 0;
        }
        if (rack_.sim.now() - last_step_ > kGivesUpAfter) return;
    }
}

}  // namespace hamster::simulation::racks
