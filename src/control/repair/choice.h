// Chooses what to do after a look. It goes through the steps of all problems in passes: first those
// that need no answer, then those that ask but lose nothing, and last those that can lose
// something. A step that only a person can take is remembered and passed.
#pragma once

#include <optional>

#include "repair/session.h"

namespace hamster::repair {

struct Choice {
    // The step to take now, if `problem` is set. Its condition holds. `problem` points into the
    // session's findings.
    const Problem* problem = nullptr;
    base::Remedy remedy = base::Remedy::kRestartNode;
    base::AdviceStep step{};

    // Otherwise:
    bool waits = false;                // a step is not due yet
    std::optional<NextAction> next{};  // what is left for a person
};

// It may ask the person. `session` outlives the task.
runtime::Task<Choice> choose_step(Session* session);

}  // namespace hamster::repair
