#include "cli/repair/outcome.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <string_view>
#include <utility>

#include "cli/text/shown_text.h"

namespace hamster::cli {

namespace {

std::string_view repair_verdict_name(repair::Verdict verdict) {
    switch (verdict) {
        case repair::Verdict::kWell:
            return "well";
        case repair::Verdict::kNeedsPerson:
            return "needs_person";
        case repair::Verdict::kNeedsAnswer:
            return "needs_answer";
        case repair::Verdict::kWorking:
            return "working";
        case repair::Verdict::kPlanned:
            return "planned";
        case repair::Verdict::kFailed:
            return "failed";
    }
    std::unreachable();
}

std::string_view repair_loss_name(base::Loss loss) {
    switch (loss) {
        case base::Loss::kNone:
            return "none";
        case base::Loss::kLaterChanges:
            return "later_changes";
        case base::Loss::kMissingShards:
            return "missing_shards";
        case base::Loss::kUnknownShards:
            return "unknown_shards";
        case base::Loss::kSecondHistory:
            return "second_history";
    }
    std::unreachable();
}

std::string_view next_action_name(repair::NextAction::Kind kind) {
    switch (kind) {
        case repair::NextAction::Kind::kRemedy:
            return "remedy";
        case repair::NextAction::Kind::kRepairElsewhere:
            return "repair_elsewhere";
        case repair::NextAction::Kind::kStopNode:
            return "stop_node";
        case repair::NextAction::Kind::kStartNode:
            return "start_node";
        case repair::NextAction::Kind::kFollowText:
            return "follow_text";
    }
    std::unreachable();
}

boost::json::object taken_step_json(const repair::TakenStep& step) {
    boost::json::object json{{"remedy", admin::remedy_name(step.remedy)},
                             {"command", step.command},
                             {"error", step.error},
                             {"loss", repair_loss_name(step.cost.loss)},
                             {"objects", nullptr}};
    if (step.cost.objects) json["objects"] = *step.cost.objects;
    return json;
}

boost::json::object next_action_json(const repair::NextAction& next) {
    return {{"kind", next_action_name(next.kind)},
            {"remedy", next.remedy ? admin::remedy_name(*next.remedy) : std::string_view("")},
            {"node", next.node},
            {"disk", next.disk.name},
            {"path", next.disk.path},
            {"text", next.text}};
}

std::string repair_plan_text(const admin::RepairPlan& plan) {
    std::string text;
    for (const admin::RepairProblem& problem : plan.problems) {
        text += fmt::format("Problem: {}. {}\n", problem.alarm.text, problem.alarm.meaning);
        if (!problem.node.empty() && problem.node != plan.node) {
            text += fmt::format("  On {}:\n", problem.node);
        }
        const auto is_shared = [](const admin::RepairStep& step) {
            return !step.shared_with.empty();
        };
        if (std::ranges::any_of(problem.steps, is_shared))
            text += "  It shares steps with a problem above, which are shown there.\n";
        int number = 0;
        for (const admin::RepairStep& step : problem.steps) {
            if (!is_shared(step)) text += fmt::format("  {}. {}\n", ++number, step.text);
        }
    }
    if (!plan.not_known.empty()) text += fmt::format("Not known: {}.\n", plan.not_known);
    return text;
}

}  // namespace

std::string repair_outcome_text(const repair::Outcome& outcome, repair::Mode mode) {
    std::string text = mode == repair::Mode::kDryRun ? repair_plan_text(outcome.left) : "";
    text += outcome.summary;
    if (outcome.verdict == repair::Verdict::kPlanned && !outcome.left.problems.empty())
        text += " Without -dry-run, the command leads through these steps.";
    if (outcome.next) text += "\nNext: " + outcome.next->text;
    return for_terminal(text);
}

boost::json::value repair_outcome_json(const repair::Outcome& outcome) {
    boost::json::array steps;
    for (const repair::TakenStep& step : outcome.steps) steps.emplace_back(taken_step_json(step));
    boost::json::object json;
    json["verdict"] = repair_verdict_name(outcome.verdict);
    json["summary"] = outcome.summary;
    json["steps"] = std::move(steps);
    json["plan"] = admin::to_json(outcome.left);
    json["next"] = nullptr;
    if (outcome.next) json["next"] = next_action_json(*outcome.next);
    return json;
}

}  // namespace hamster::cli
