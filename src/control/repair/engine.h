// The logic of `hamster repair`, for the command and for the simulator's operator alike
// (docs/adr/0138). It looks at one node, takes the first step of the advice (base/advice.h) whose
// condition holds, waits, and looks again. It keeps nothing between runs.
//
// Invariants:
// - A step that can lose something runs only directly after a yes to Topic::kAcceptLoss for it.
// - That question comes only when no harmless step and no offer is left, and never while a node
//   that answers has newer metadata.
// - A node that the engine has stopped is started again before it returns, if it can start.
// - Verdict::kWell is said only of a status that was read after the last step.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/ops/repair_plan.h"
#include "repair/environment.h"

namespace hamster::repair {

enum class Mode : std::uint8_t {
    kInteractive,
    kUnattended,  // it takes only the steps that lose nothing and need no answer
    kDryRun,      // it takes no step, and neither starts nor stops the node
};

enum class Verdict : std::uint8_t {
    kWell,         // no alarm is left, except those that time ends, and path_unused
    kNeedsPerson,  // see Outcome::next
    kNeedsAnswer,  // the next step needs a question, and the mode allows none
    kWorking,      // the store goes on by itself; the wait was interrupted, or shows no progress
    kPlanned,      // Mode::kDryRun has found a problem
    kFailed,       // the node could not be examined
};

// The one thing that a person has to do next.
struct NextAction {
    enum class Kind : std::uint8_t {
        kRemedy,           // carry out `remedy`, and run the command again
        kRepairElsewhere,  // run the command on `node`
        kStopNode,         // stop this node, and run the command again
        kStartNode,        // start this node in the usual way, and run the command again
        kFollowText,       // the advice has no step, or none is left
    };
    Kind kind = Kind::kFollowText;
    std::optional<base::Remedy> remedy{};
    std::string node{};
    DiskName disk{};
    std::string text{};  // whole sentences
};

struct TakenStep {
    base::Remedy remedy = base::Remedy::kRestartNode;
    std::string command{};
    Cost cost{};          // as the person was told
    std::string error{};  // empty after a success
};

struct Outcome {
    Verdict verdict = Verdict::kFailed;
    std::string summary{};  // whole sentences
    std::vector<TakenStep> steps{};
    admin::RepairPlan left{};  // what was wrong at the last look
    std::optional<NextAction> next{};
};

// `environment` outlives the task.
runtime::Task<Outcome> run_repair(Environment* environment, Mode mode);
// Runs run_repair() to its end on an executor of its own, on this thread. It starts no thread.
Outcome run_repair_blocking(Environment* environment, Mode mode);

}  // namespace hamster::repair
