// Carries out the remedies that need no person's hands. The caller (choice.h) has made sure that a
// step's condition holds. Each step asks for its own paths, and for the consent to its loss. An
// error means that the step was refused or has failed.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "repair/session.h"

namespace hamster::repair {

struct StepEnd {
    enum class Kind : std::uint8_t {
        kChanged,
        kUnchanged,  // it was declined, or has only read
        kEndsRun,    // no other step may follow
    };
    Kind kind = Kind::kChanged;
    std::optional<NextAction> next{};  // what it leaves for a person
};
using StepTask = runtime::Task<Result<StepEnd>>;

inline StepEnd unchanged_step(std::optional<NextAction> next = std::nullopt) {
    return {StepEnd::Kind::kUnchanged, std::move(next)};
}

// `session` and `problem` outlive each of these tasks.

// The steps for which the node must not serve (stopped_steps.cc). They may leave it stopped: the
// next look starts it.
[[nodiscard]] bool needs_stopped_node(base::Remedy remedy);
StepTask take_stopped_step(Session* session, base::Remedy remedy, base::AdviceStep step);

// The steps that call the node's operations (served_steps.cc).
StepTask take_served_step(Session* session, const Problem* problem, base::Remedy remedy);

// Those of them that are about objects which cannot be read (lost_objects.cc).
// Repairs them in place from each backup that may have them. It adds no version.
StepTask restore_lost_objects(Session* session);
StepTask list_lost_objects(Session* session);
StepTask remove_lost_disks(Session* session);
StepTask remove_lost_nodes(Session* session);
// Gives up all nodes that are down, but only if each version can be read without them.
StepTask do_without_nodes(Session* session);
StepTask accept_lost_objects(Session* session);
// The disks of this node, and the nodes, that are down although their rebuild has been ordered.
std::vector<DiskName> disks_to_give_up(const Findings& found);
std::vector<std::string> nodes_to_give_up(const Findings& found);

}  // namespace hamster::repair
