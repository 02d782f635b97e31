#include "admin/ops/repair_plan.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "admin/declare.h"

namespace hamster::admin {

namespace {

struct RemedyRow {
    base::Remedy remedy;
    std::string_view name;
    std::string_view command = {};
    bool is_for_person = false;
};

constexpr RemedyRow for_person(base::Remedy remedy, std::string_view name) {
    return {remedy, name, {}, true};
}

constexpr auto kRemedyRows = [] {
    using enum base::Remedy;
    return std::to_array<RemedyRow>({
        for_person(kCheckDisk, "check_disk"),
        for_person(kReconnectDisks, "reconnect_disks"),
        for_person(kStartNodes, "start_nodes"),
        {kRestartNode, "restart_node"},
        for_person(kFreeSpace, "free_space"),
        for_person(kSetClocks, "set_clocks"),
        {kScrub, "scrub", "hamster scrub"},
        for_person(kCopyDisk, "copy_disk"),
        {kReplaceDisk, "replace_disk", "hamster disk replace DISK PATH"},
        {kReplaceMissingDisk, "replace_missing_disk", "hamster disk replace DISK PATH"},
        for_person(kReplaceNode, "replace_node"),
        {kListLostObjects, "list_lost_objects", "hamster objects -lost"},
        {kRestoreFile, "restore_file"},
        {kRenameEpochFile, "rename_epoch_file"},
        {kAcceptLostDisks, "accept_lost_disks", "hamster recover -lost-disks"},
        {kAcceptLostSegments, "accept_lost_segments", "hamster serve -accept-lost-segments"},
        {kRecover, "recover", "hamster recover"},
        {kRestoreMetadata, "restore_metadata", "hamster recover -from FILE"},
        for_person(kRestoreDataDirectory, "restore_data_directory"),
        {kRejoin, "rejoin", "hamster recover -rejoin"},
        {kDropUnknownShards, "drop_unknown_shards", "hamster recover -drop-unknown"},
        {kRestoreHistory, "restore_history", "hamster history -restore"},
        {kDiscardHistory, "discard_history", "hamster history -discard"},
        {kReleaseBuckets, "release_buckets", "hamster retention release BUCKET"},
        {kConfirmMove, "confirm_move", "hamster confirm-move"},
        {kAcceptTime, "accept_time", "hamster accept-time"},
        {kResetDates, "reset_dates", "hamster reset-dates"},
        {kVerifySite, "verify_site", "hamster site verify"},
        {kPromoteSite, "promote_site", "hamster site promote"},
        {kRestoreLostObjects, "restore_lost_objects",
         "hamster backup restore NAME -bucket BUCKET -lost"},
        {kRemoveLostDisk, "remove_lost_disk", "hamster disk remove DISK -lost"},
        {kRemoveLostNode, "remove_lost_node", "hamster remove NODE -lost"},
        {kAcceptLostObjects, "accept_lost_objects", "hamster accept-loss -all"},
    });
}();

constexpr bool has_each_remedy_in_its_place() {
    for (std::size_t i = 0; i < kRemedyRows.size(); ++i) {
        if (std::to_underlying(kRemedyRows.at(i).remedy) != i) return false;
    }
    return kRemedyRows.back().remedy == base::Remedy::kAcceptLostObjects;
}
static_assert(has_each_remedy_in_its_place());

const RemedyRow& remedy_row(base::Remedy remedy) {
    return kRemedyRows.at(std::to_underlying(remedy));
}

struct ReasonRow {
    Reason reason;
    std::string_view name;
};
constexpr ReasonRow kReasonRows[] = {
    {Reason::kTooFewDisks, "too_few_disks"},
    {Reason::kNoCurrentMirror, "no_current_mirror"},
    {Reason::kPathUnreadable, "path_unreadable"},
    {Reason::kMetadataDamaged, "metadata_damaged"},
    {Reason::kEpochDamaged, "epoch_damaged"},
    {Reason::kIdentityDamaged, "identity_damaged"},
    {Reason::kSegmentsMissing, "segments_missing"},
    {Reason::kIncompleteCopy, "incomplete_copy"},
    {Reason::kRecoveryInterrupted, "recovery_interrupted"},
    {Reason::kPeersSilent, "peers_silent"},
    {Reason::kNoNode, "no_node"},
    {Reason::kDataDiskFails, "data_disk_fails"},
    {Reason::kDataDiskFull, "data_disk_full"},
};

// These report a past event that the store has dealt with, and end a day after it.
constexpr AlarmId kAlarmsOfPastEvents[] = {AlarmId::kWriteFailed, AlarmId::kDataDamaged};

// These have a node as their subject, but their steps can be taken on any other one.
constexpr AlarmId kAlarmsForAnyNode[] = {AlarmId::kNodeDown, AlarmId::kShardsBeyondRepair};

RepairStep planned_step(const base::AdviceStep& step) {
    RepairStep planned{.text = step.text(), .by = "person"};
    if (!step.remedy) return planned;
    planned.remedy = remedy_name(*step.remedy);
    planned.command = command_of(*step.remedy);
    if (!is_for_person(*step.remedy)) planned.by = "repair";
    planned.asks = needs_answer(step);
    planned.can_lose = step.loss != base::Loss::kNone || step.remedy == base::Remedy::kAcceptTime;
    if (step.remedy == base::Remedy::kScrub) {
        planned.operation = "POST /v1/scrub";
        planned.request = "{}";
    }
    return planned;
}

std::vector<RepairStep> planned_steps(const base::Advice& advice, const Circumstances& seen) {
    std::vector<RepairStep> steps;
    bool has_left_out = false;
    bool has_remedy = false;
    for (base::AdviceStep step : advice.steps()) {
        if (!can_apply(step, seen)) {
            has_left_out = true;
            continue;
        }
        // "If that does not help" would refer to steps that are not shown.
        if (has_left_out && !has_remedy && step.when == base::When::kItStays)
            step.when = base::When::kAlways;
        has_remedy = has_remedy || step.remedy.has_value();
        steps.push_back(planned_step(step));
    }
    if (has_left_out && steps.empty())
        steps.push_back(planned_step("Follow the other alarms, or read the log of the node."));
    return steps;
}

bool has_alarm(const Status& status, AlarmId id) {
    return status.assessment &&
           std::ranges::contains(status.assessment->alarms, name_of_alarm(id), &Alarm::name);
}

bool has_unusable_disk(const MemberStatus& member) {
    return std::ranges::any_of(member.disks, [](const DiskStatus& disk) {
        return disk.read_only ||
               (disk.health != DeviceHealth::kOk && disk.health != DeviceHealth::kDegraded);
    });
}

// The same words are another step on another node.
bool has_same_step(const RepairProblem& problem, std::string_view node, const RepairStep& step) {
    return (problem.node.empty() || node.empty() || problem.node == node) &&
           std::ranges::contains(problem.steps, step.text, &RepairStep::text);
}

std::string node_for_steps(const Status& status, const AlarmKind& kind, std::string_view subject) {
    const bool is_about_other_thing = !kind.subject.empty() && kind.subject != "DISK" &&
                                      kind.subject != "OLDNAME";  // such as a bucket
    if (is_about_other_thing || std::ranges::contains(kAlarmsForAnyNode, kind.id)) return {};
    const std::string node(subject.substr(0, subject.find('/')));
    const bool is_member =
        node == status.here.node ||
        (status.cluster && status.cluster->view &&
         std::ranges::contains(status.cluster->view->members, node, &MemberStatus::node));
    return is_member ? node : "";
}

RepairProblem planned_problem(const Status& status, const Alarm& alarm, const Circumstances& seen) {
    RepairProblem problem{.alarm = alarm, .ends_by_itself = alarm.severity == kInfo};
    const AlarmKind* const kind = alarm_kind_named(alarm.name);
    if (kind == nullptr) {
        problem.steps.push_back({.text = alarm.action, .by = "person"});
        return problem;
    }
    problem.node = node_for_steps(status, *kind, alarm.subject);
    problem.ends_by_itself |= std::ranges::contains(kAlarmsOfPastEvents, kind->id);
    // Advice in words alone is the whole action, which the assessment may have made more precise.
    if (const auto steps = kind->advice.steps();
        steps.size() == 1 && !steps.front().remedy && !alarm.action.empty()) {
        problem.steps.push_back({.text = alarm.action, .by = "person"});
        return problem;
    }
    problem.steps = planned_steps(kind->advice, seen);
    for (RepairStep& planned : problem.steps) {
        planned.text = with_subject(std::move(planned.text), *kind, alarm.subject);
        planned.command = with_subject(std::move(planned.command), *kind, alarm.subject);
    }
    return problem;
}

runtime::Task<Result<RepairPlan>> get_repair_plan(WholeNodeCall* call, Nothing request) {
    CO_TRY_ASSIGN(const Status status, co_await get_status(call, request));
    co_return plan_repair(status);
}

}  // namespace

Circumstances circumstances_of(const Status& status) {
    Circumstances seen;
    seen.may_have_backup = std::ranges::any_of(
        status.here.backups, [](const BackupInfo& one) { return one.last_complete.has_value(); });
    if (!status.cluster) return seen;
    const ClusterStatus& cluster = *status.cluster;
    if (!cluster.view || cluster.view->members.empty()) {
        // Without a leader, a node sees neither the disks nor the links between other nodes.
        if (cluster.reaches) seen.is_alone = cluster.reaches->empty();
        return seen;
    }
    const std::vector<MemberStatus>& members = cluster.view->members;
    seen.is_alone = members.size() == 1;
    seen.may_have_node_down = std::ranges::any_of(members, &MemberStatus::is_down);
    // The alarms know of this node's disks before the leader does.
    seen.may_have_disk_down =
        seen.may_have_node_down || std::ranges::any_of(members, has_unusable_disk) ||
        has_alarm(status, AlarmId::kDiskDown) || has_alarm(status, AlarmId::kDiskReadOnly) ||
        has_alarm(status, AlarmId::kDiskFailed);
    return seen;
}

bool can_apply(const base::AdviceStep& step, const Circumstances& seen) {
    using enum base::When;
    using enum base::Remedy;
    const bool may_be_alone = seen.is_alone.value_or(true);
    const bool may_have_peers = !seen.is_alone.value_or(false);
    if (step.when == kItStaysAlone || step.when == kDiskBrokenAlone) return may_be_alone;
    if (step.remedy == kRestoreLostObjects) return seen.may_have_backup;
    if (step.remedy == kStartNodes || step.remedy == kRemoveLostNode)
        return may_have_peers && seen.may_have_node_down;
    if (step.when == kItStaysInCluster || step.when == kVotersLost) return may_have_peers;
    if (step.remedy == kReconnectDisks || step.when == kDisksLost || step.when == kDiskReadOnly)
        return seen.may_have_disk_down;
    return true;
}

void mark_shared_steps(RepairPlan* plan) {
    const auto first = plan->problems.begin();
    for (auto problem = first; problem != plan->problems.end(); ++problem) {
        for (RepairStep& step : problem->steps) {
            const auto earlier = std::find_if(first, problem, [&](const RepairProblem& one) {
                return has_same_step(one, problem->node, step);
            });
            step.shared_with = earlier == problem ? "" : earlier->alarm.name;
        }
    }
}

RepairPlan plan_repair(const Status& status) {
    RepairPlan plan{.node = status.here.node};
    if (!status.assessment) {
        plan.not_known = "the node reports no alarms, because its release is too old";
        return plan;
    }
    plan.not_known = status.assessment->not_known;
    const Circumstances seen = circumstances_of(status);
    for (const Alarm& alarm : status.assessment->alarms) {
        plan.problems.push_back(planned_problem(status, alarm, seen));
    }
    mark_shared_steps(&plan);
    return plan;
}

RepairProblem plan_repair(Reason reason, std::string text, const Circumstances& seen) {
    const base::Advice advice = base::advice_for(reason);
    RepairProblem problem{.alarm = {.name = std::string(reason_name(reason)),
                                    .severity = std::string(kCritical),
                                    .meaning = "The node does not start, and serves no clients.",
                                    .action = advice.text()}};
    problem.steps = planned_steps(advice, seen);
    // The text of a refused start has the advice too, which the steps now give.
    std::string_view repeated = problem.alarm.action;
    if (repeated.ends_with('.')) repeated.remove_suffix(1);
    if (const std::size_t at = text.find(repeated); !repeated.empty() && at != std::string::npos) {
        text.erase(at, repeated.size() + 2);
    }
    text.erase(text.find_last_not_of(". ") + 1);
    problem.alarm.text = std::move(text);
    return problem;
}

std::string_view remedy_name(base::Remedy remedy) { return remedy_row(remedy).name; }

std::string_view command_of(base::Remedy remedy) { return remedy_row(remedy).command; }

bool is_for_person(base::Remedy remedy) { return remedy_row(remedy).is_for_person; }

bool needs_answer(const base::AdviceStep& step) {
    using enum base::When;
    using enum base::Remedy;
    constexpr base::When kObserved[] = {kAlways, kItStays, kItStaysAlone, kItStaysInCluster,
                                        kDiskReadOnly};
    return step.loss != base::Loss::kNone || !std::ranges::contains(kObserved, step.when) ||
           step.remedy == kRestoreFile || step.remedy == kReleaseBuckets;
}

std::string_view reason_name(Reason reason) {
    const auto* const row = std::ranges::find(kReasonRows, reason, &ReasonRow::reason);
    return row == std::end(kReasonRows) ? std::string_view() : row->name;
}

Reason reason_named(std::string_view name) {
    const auto* const row = std::ranges::find(kReasonRows, name, &ReasonRow::name);
    return row == std::end(kReasonRows) ? Reason::kNone : row->reason;
}

std::vector<Operation> repair_plan_operations() {
    return {
        declare_operation("GetRepairPlan", "GET /v1/repair",
                          kReads | kRefusedWhileStarting | kNodeSpecific | kServedBelowMinimumLevel,
                          get_repair_plan, "Show each problem with the steps that repair it")
            .needs("admin:GetStatus"),
    };
}

}  // namespace hamster::admin
