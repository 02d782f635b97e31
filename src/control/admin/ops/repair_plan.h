// The plan that `hamster repair -dry-run` and the console show: each problem with the steps of its
// advice (base/advice.h), and who can take them. The engine of `hamster repair` builds on the same
// functions. No operation here runs a step: the console calls the operation that a step names, so
// that its permission, its refusals and its audit record apply as always.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/operation.h"
#include "admin/ops/status.h"
#include "base/advice.h"

namespace hamster::admin {

struct RepairStep {
    std::string remedy{};
    std::string text{};
    std::string by{};
    bool asks = false;
    bool can_lose = false;
    std::string command{};
    std::string operation{};
    std::string request{};
    std::string shared_with{};
    Fields fields() {
        return {{"remedy", &remedy, "The kind of step, such as `scrub`. Empty: a remark."},
                {"text", &text, "The step with its condition and its loss, as whole sentences."},
                Field("by", &by, "Whether `hamster repair` can take the step, or only a person.")
                    .values("repair|person"),
                {"asks", &asks, "It depends on something that only a person knows."},
                {"can_lose", &can_lose, "It can lose data, or cannot be undone."},
                {"command", &command, "The single command that takes the step. Empty: none."},
                {"operation", &operation,
                 "The route of the operation that takes the step at the problem's node, such as "
                 "`POST /v1/scrub`. Empty: it needs a shell, or a person."},
                {"request", &request, "The request for that operation, as JSON text."},
                {"shared_with", &shared_with,
                 "The name of the first earlier alarm that has this step too. Empty: none has."}};
    }
};

struct RepairProblem {
    Alarm alarm{};
    std::string node{};
    bool ends_by_itself = false;
    std::vector<RepairStep> steps{};
    Fields fields() {
        return {{"alarm", &alarm,
                 "What is wrong. For a node that does not start, its name is that of the reason."},
                {"node", &node, "The node on which to take the steps. Empty: any."},
                {"ends_by_itself", &ends_by_itself, "It reports a past event, and time ends it."},
                {"steps", &steps, "The steps that can apply, in the order in which to try them."}};
    }
};

struct RepairPlan {
    std::string node{};
    std::string not_known{};
    std::vector<RepairProblem> problems{};
    Fields fields() {
        return {{"node", &node, "The node that has made the plan."},
                {"not_known", &not_known,
                 "Why there may be more problems than these. Empty: there are no more."},
                {"problems", &problems, "The problems, the worst first."}};
    }
};

// What a node sees of the conditions of steps. The defaults say that it sees nothing.
struct Circumstances {
    std::optional<bool> is_alone{};
    bool may_have_node_down = true;
    bool may_have_disk_down = true;
    bool may_have_backup = true;
};
Circumstances circumstances_of(const Status& status);
// False if `seen` rules the step out. A remark always applies.
[[nodiscard]] bool can_apply(const base::AdviceStep& step, const Circumstances& seen);

// Pure. A problem has the steps of its advice that can apply, in the same order. An alarm of a
// later release gets one step, with the text of its action.
RepairPlan plan_repair(const Status& status);
// The problem of a node whose start is refused for `reason`. Pure.
RepairProblem plan_repair(Reason reason, std::string text, const Circumstances& seen = {});
// Sets `shared_with` in all steps, so that a step of several problems can be shown once.
void mark_shared_steps(RepairPlan* plan);

// Stable names in snake case, such as "accept_lost_disks" and "too_few_disks". A reason without
// advice has the empty name, and an unknown name is Reason::kNone.
std::string_view remedy_name(base::Remedy remedy);
std::string_view reason_name(Reason reason);
Reason reason_named(std::string_view name);

// The single command that carries out `remedy`, with placeholders in capitals. Empty: there is
// none.
std::string_view command_of(base::Remedy remedy);
[[nodiscard]] bool is_for_person(base::Remedy remedy);
// Whether the step can be taken only after a person has answered a question.
[[nodiscard]] bool needs_answer(const base::AdviceStep& step);

// GetRepairPlan, GET /v1/repair.
std::vector<Operation> repair_plan_operations();

}  // namespace hamster::admin
