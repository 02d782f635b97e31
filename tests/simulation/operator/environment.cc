#include "operator/environment.h"

#include <algorithm>
#include <array>
#include <boost/json/serialize.hpp>
#include <utility>

#include "admin/ops/members.h"
#include "admin/ops/second_history.h"
#include "operator/answers.h"

namespace hamster::simulation::racks {

namespace {

constexpr Micros kStartEndsWithin = std::chrono::seconds(60);
constexpr Micros kOfflineStepEndsWithin = std::chrono::minutes(2);
constexpr Micros kRepairEndsWithin = std::chrono::minutes(30);

// The steps that can lose something, and that a running node takes.
constexpr std::array kLossesByRequest = {
    base::Remedy::kDiscardHistory, base::Remedy::kPromoteSite, base::Remedy::kRemoveLostDisk,
    base::Remedy::kRemoveLostNode, base::Remedy::kAcceptLostObjects};

bool can_have_lost(base::Remedy remedy, const repair::OfflineReport& report) {
    using enum base::Remedy;
    if (remedy == kRecover || remedy == kRestoreMetadata) return !report.loses_nothing;
    if (remedy == kDropUnknownShards) return report.unknown_shards + report.misplaced_shards > 0;
    return remedy == kAcceptLostDisks || remedy == kReplaceMissingDisk;
}

Task<void> keep_offline_report(node::Process process, node::Options options,
                               repair::OfflineStep step, Result<repair::OfflineReport>* report) {
    *report =
        co_await repair::run_offline_step(std::move(process), std::move(options), std::move(step));
}

Task<Result<void>> as_command(Task<void> task) {
    co_await std::move(task);
    co_return Result<void>{};
}

}  // namespace

HostEnvironment::HostEnvironment(Site* site, const Site* first, Host* host, repair::Mode mode)
    : site_(*site),
      first_(*first),
      rack_(*site->rack),
      host_(*host),
      mode_(mode),
      began_(rack_.sim.now()),
      is_supervised_(host->wants_up) {}

repair::Outcome HostEnvironment::run() {
    repair::Outcome outcome = repair::run_repair_blocking(this, mode_);
    host_.wants_up |= is_supervised_;
    judge(outcome);
    return outcome;
}

// --- the node

Task<Result<repair::NodeProcess>> HostEnvironment::observe() {
    using State = repair::NodeProcess::State;
    const HostProcess* const process = host_.process();
    repair::NodeProcess seen;
    if (process == nullptr || process->end) co_return seen;
    if (host_.node() != nullptr) {
        seen.state = State::kServing;
    } else if (process->is_waiting) {
        seen = {.state = State::kWaiting, .reason = host_.obstacle, .text = host_.last_error};
    } else if (host_.obstacle == Reason::kNone) {  // otherwise it is restarted after a refusal
        seen.state = State::kWaiting;
    }
    co_return seen;
}

Task<Result<std::string>> HostEnvironment::call(std::string route, std::string request) {
    CO_TRY_ASSIGN(const boost::json::value answer, rack_.ask_json(host_, route, request));
    if (route == "GET /v1/status") {
        CO_TRY_ASSIGN(status_, admin::from_json<admin::Status>(answer));
        for (const admin::Alarm& alarm : status_->assessment.value_or(admin::Assessment()).alarms)
            rack_.report.reached("alarm." + alarm.name);
    }
    if (route == "POST /v1/history") record_restored_versions(answer);
    if (route == "POST /v1/disks/replace") site_.record_replacement();
    if (route == "POST /v1/cluster/remove") {
        CO_TRY_ASSIGN(const auto removal, admin::from_json<admin::Removal>(answer));
        if (removal.lost) site_.record_removal(removal.lost->node);
        if (!site_.has_spare_machines) rack_.report.reached("no-spare.node-given-up");
    }
    co_return boost::json::serialize(answer);
}

void HostEnvironment::record_restored_versions(const boost::json::value& answer) {
    const auto read = admin::from_json<admin::HistoryAnswer>(answer);
    if (!read) return;
    for (const admin::HistoryReport& history : read->histories) {
        for (const admin::HistoryVersion& version : history.versions) {
            if (!version.error.empty() || version.to_bucket.empty() ||
                version.to_bucket == kLockedBucket)
                continue;
            site_.restored_to[version.key] = version.to_bucket;
        }
    }
}

void HostEnvironment::wait_for_end_of_start() {
    (void)rack_.until(
        [this] {
            const HostProcess* const process = host_.process();
            return process == nullptr ||
                   (!process->end && (process->is_waiting || host_.node() != nullptr));
        },
        kStartEndsWithin);
}

Task<Result<void>> HostEnvironment::start(bool accepts_lost_segments) {
    before_change("starts the node");
    if (accepts_lost_segments) demand_consent(base::Remedy::kAcceptLostSegments);
    owes_start_ = false;
    if (host_.node() != nullptr) co_return Result<void>{};
    host_.wants_up = false;
    rack_.stop(host_);
    host_.power_off();
    rack_.say(host_.name() + " is started by the command");
    host_.options.shards.accept_lost_segments = accepts_lost_segments;
    host_.serve();
    host_.options.shards.accept_lost_segments = false;
    wait_for_end_of_start();
    is_supervised_ = true;
    host_.wants_up = host_.process() != nullptr;
    if (host_.wants_up) co_return Result<void>{};
    co_return fail(Code::kPrecondition, host_.obstacle, host_.last_error);
}

Task<Result<void>> HostEnvironment::stop() {
    before_change("stops the node");
    owes_start_ |= host_.node() != nullptr;
    host_.wants_up = false;
    rack_.stop(host_);
    host_.power_off();
    co_return Result<void>{};
}

Result<repair::OfflineReport> HostEnvironment::run_in_other_process(
    const repair::OfflineStep& step) {
    Result<repair::OfflineReport> report = fail(Code::kClosed, "the step has not ended");
    wait_for_end_of_start();
    if (rack_.report.failed()) return report;
    if (host_.process() != nullptr) {
        // Only the locks of the disks keep it apart from the node, as on a real machine.
        runtime::sim::Machine& machine = host_.machine();
        const node::Process beside{&machine.world(), {}, &machine.drives(), nullptr};
        (void)rack_.sim.run_on(machine, keep_offline_report(beside, host_.options, step, &report));
        return report;
    }
    host_.run_command([&](const node::Process& process) {
        return as_command(keep_offline_report(process, host_.options, step, &report));
    });
    if (!rack_.until([this] { return host_.process() == nullptr; }, kOfflineStepEndsWithin))
        blame("has a step that does not end");
    host_.power_off();
    return report;
}

Task<Result<repair::OfflineReport>> HostEnvironment::run_offline(repair::OfflineStep step) {
    const std::optional<base::Remedy> taken = step.is_preview ? std::nullopt : step.remedy;
    if (taken) before_change("changes the disks");
    Result<repair::OfflineReport> report = run_in_other_process(step);
    if (!report) rack_.say("it is refused: " + report.error().context);
    if (!report || !taken) co_return report;
    if (can_have_lost(*taken, *report)) demand_consent(*taken);
    if (taken == base::Remedy::kReplaceMissingDisk) site_.record_replacement();
    co_return report;
}

// --- the person

Task<repair::Answer> HostEnvironment::ask(repair::Question question) {
    if (mode_ != repair::Mode::kInteractive) blame("asks although nobody can answer");
    repair::Answer answer = answer_truthfully(site_, first_, host_, question);
    rack_.say(fmt::format("{} {} -> {} {}", question.facts, repair::question_text(question.topic),
                          answer.is_yes ? "yes" : "no", answer.path));
    if (question.topic != repair::Topic::kAcceptLoss || !answer.is_yes) co_return answer;
    if (!question.remedy || question.cost.loss == base::Loss::kNone || question.facts.empty()) {
        blame("asks to accept a loss, and does not say which");
    } else {
        agreed_[*question.remedy] = question.cost.loss;
        rack_.report.reached("repair.loss-accepted");
    }
    co_return answer;
}

void HostEnvironment::tell(repair::Notice notice) {
    if (notice.kind == repair::Notice::Kind::kStep) status_.reset();
    if (notice.kind != repair::Notice::Kind::kProgress)
        rack_.say(fmt::format("=== {}: {}", host_.name(), notice.text));
}

Task<bool> HostEnvironment::wait(Micros time) {
    if (rack_.sim.now() - began_ > kRepairEndsWithin) blame("does not end");
    rack_.pass(time);
    co_return !rack_.report.failed();
}

// --- the engine's promises

void HostEnvironment::blame(const std::string& what) {
    rack_.report.violation("I28", fmt::format("`hamster repair` on {} {}", host_.name(), what));
}

void HostEnvironment::before_change(std::string_view what) {
    status_.reset();
    if (mode_ == repair::Mode::kDryRun) blame(fmt::format("{} in a dry run", what));
}

void HostEnvironment::demand_consent(base::Remedy remedy) {
    // A recovery becomes a restore if the person names a backup.
    if (agreed_.contains(remedy) ||
        (remedy == base::Remedy::kRestoreMetadata && agreed_.contains(base::Remedy::kRecover)))
        return;
    blame(fmt::format("takes the step {}, which can lose something, without a yes",
                      admin::remedy_name(remedy)));
}

void HostEnvironment::judge_well() {
    rack_.report.reached("repair.well");
    if (!status_ || !status_->assessment || !status_->here.ready)
        return blame("says that all is well, and has not seen a ready node since its last step");
    const admin::Assessment& found = *status_->assessment;
    if (!found.not_known.empty()) blame("says that all is well, although " + found.not_known);
    for (const admin::Alarm& alarm : found.alarms) {
        if (alarm.severity != admin::kInfo && is_about_present(alarm))
            blame("says that all is well, although " + alarm.text);
    }
}

void HostEnvironment::judge(const repair::Outcome& outcome) {
    using repair::Verdict;
    for (const repair::TakenStep& step : outcome.steps) {
        if (mode_ == repair::Mode::kDryRun) blame("takes a step in a dry run");
        if (!step.error.empty()) continue;
        rack_.report.reached(fmt::format("remedy.{}", std::to_underlying(step.remedy)));
        if (std::ranges::contains(kLossesByRequest, step.remedy)) demand_consent(step.remedy);
    }
    if (owes_start_) blame("leaves the node stopped");
    if (outcome.verdict == Verdict::kWell) judge_well();
    const bool names_next = outcome.next && !outcome.next->text.empty();
    if (outcome.verdict == Verdict::kNeedsPerson && !names_next)
        blame("needs a person, and does not say for what");
    if (outcome.verdict == Verdict::kNeedsAnswer && mode_ == repair::Mode::kInteractive)
        blame("needs an answer, and does not ask");
}

}  // namespace hamster::simulation::racks
