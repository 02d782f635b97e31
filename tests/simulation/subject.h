// One of the simulators: what it runs, and what its runs are expected to find.
#pragma once

#include <fmt/format.h>

#include <cerrno>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "base/planted.h"
#include "campaign.h"

namespace hamster::simulation {

struct Subject {
    std::string_view name;  // of its flag, and of its file in the corpus
    ScenarioFunction scenario = nullptr;
    const std::set<std::string, std::less<>>& (*points)() = nullptr;
    std::span<const base::PlantedBug> bugs;

    // Null if this simulator is not expected to find a bug of that name.
    [[nodiscard]] const base::PlantedBug* bug_named(std::string_view bug_name) const {
        for (const base::PlantedBug& bug : bugs) {
            if (bug.name == bug_name) return &bug;
        }
        return nullptr;
    }

    // The invariant that a run has broken, its explanation, and the command that repeats it.
    [[nodiscard]] std::string failure_text(const TrialResult& outcome) const {
        const Violation violation = outcome.result.violation.value_or(Violation{});
        std::string flags = outcome.trial.is_repeated ? " --repeat-check" : "";
        for (const base::PlantedBug& bug : bugs) {
            if (bug.bug == outcome.trial.bug) flags += fmt::format(" --planted {}", bug.name);
        }
        return fmt::format(
            "\n{0} seed {1} breaks {2}\n{3}\nreproduce: {5} --{0} --seed {1}{4} --verbose\n", name,
            outcome.trial.seed.text(), violation.invariant, violation.account, flags,
            program_invocation_name);
    }
};

}  // namespace hamster::simulation
