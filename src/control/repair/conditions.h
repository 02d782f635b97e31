// Decides the conditions of the steps of an advice: by what the node shows, by the time that has
// passed, and by questions to the person. The pointers outlive each call.
#pragma once

#include <optional>

#include "repair/session.h"

namespace hamster::repair {

// Whether `step` can help at all, as far as the node and the earlier answers tell.
[[nodiscard]] bool step_applies(const Session& session, const Problem& problem,
                                const base::AdviceStep& step);
// Whether the store has had its time to make `step` unnecessary.
[[nodiscard]] bool step_is_due(const Session& session, const Problem& problem,
                               const base::AdviceStep& step);
// Whether the condition is that the steps before have not helped.
[[nodiscard]] bool follows_failure(base::When when);
// The part of the condition that only a person knows.
std::optional<Question> question_for(const Findings& found, const Problem& problem,
                                     const base::AdviceStep& step);
// What to ask first if `remedy` is only an alternative to a safer step before it.
std::optional<Question> question_on_intent(const Findings& found, const Problem& problem,
                                           base::Remedy remedy);
// What to ask if `when` depends on whether the node has a cluster, and that is not known yet. The
// answer changes what step_applies() says.
std::optional<Question> question_on_membership(const Session& session, base::When when);

}  // namespace hamster::repair
