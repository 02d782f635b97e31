#include "repair/conditions.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "repair/steps.h"

namespace hamster::repair {

using base::Remedy;
using base::When;

namespace {

// The disks that the condition of `step` is about.
std::vector<DiskName> disks_meant(const Findings& found, const Problem& problem,
                                  const base::AdviceStep& step) {
    if (step.remedy == Remedy::kRemoveLostDisk) return disks_to_give_up(found);
    std::vector<DiskName> disks = found.disks_down();
    if (step.when != When::kDiskBroken) return disks;
    std::erase_if(disks, [&problem](const DiskName& one) {
        return one.name != problem.planned.alarm.subject;
    });
    return disks;
}

std::vector<std::string> nodes_meant(const Findings& found, const Problem& problem,
                                     const base::AdviceStep& step) {
    if (step.remedy == Remedy::kRemoveLostNode)
        return problem.is(admin::AlarmId::kNodeDown) ? found.nodes_down() : nodes_to_give_up(found);
    if (problem.kind != nullptr) return {problem.planned.alarm.subject};
    if (found.node().empty()) return {};
    return {found.node()};
}

bool may_start_nodes(const Session& session) {
    const Findings& found = session.found;
    if (!found.status) return !found.is_alone();
    return std::ranges::any_of(found.nodes_down(), [&](const std::string& node) {
        return !session.dialog.is_gone(node) && !found.is_being_rebuilt(node);
    });
}

bool may_reconnect_disks(const Session& session) {
    const std::vector<DiskName> down = session.found.disks_down();
    if (!session.found.status && down.empty()) return true;
    return std::ranges::any_of(
        down, [&session](const DiskName& disk) { return !session.dialog.is_gone(disk); });
}

// Whether the nodes that are down can be given up although nothing has been rebuilt for them.
bool may_do_without_nodes(const Findings& found) {
    const auto needs_them = [](const Problem& one) {
        return one.is(admin::AlarmId::kObjectsUnreadable);
    };
    return !found.nodes_down().empty() && nodes_to_give_up(found).empty() &&
           !found.has_disk_down_elsewhere() && std::ranges::none_of(found.problems, needs_them);
}

bool remedy_applies(const Session& session, const Problem& problem, Remedy remedy) {
    const Findings& found = session.found;
    const std::string& subject = problem.planned.alarm.subject;
    const bool has_lost_objects = session.unreadable && session.unreadable->lost > 0;
    const bool may_bring_back = may_start_nodes(session) || may_reconnect_disks(session);
    switch (remedy) {
        case Remedy::kStartNodes:
            return may_start_nodes(session);
        case Remedy::kReconnectDisks:
            return may_reconnect_disks(session);
        case Remedy::kCheckDisk: {
            const admin::DiskStatus* const disk = found.own_disk(subject);
            return disk == nullptr || disk->replaced_by.empty();
        }
        case Remedy::kReplaceDisk: {
            const admin::DiskStatus* const disk = found.own_disk(subject);
            return found.has_leader() && disk != nullptr && disk->replaced_by.empty();
        }
        case Remedy::kReplaceNode:
            return !found.is_being_rebuilt(subject);
        case Remedy::kReplaceMissingDisk:
            return !found.disks_down().empty();
        case Remedy::kDiscardHistory:  // a restore can fail for lack of shards, or of space
            return found.has_leader() && !may_bring_back && !found.has_disk_down_elsewhere() &&
                   std::ranges::none_of(found.problems, [](const Problem& one) {
                       return one.is(admin::AlarmId::kDiskFull);
                   });
        case Remedy::kConfirmMove:  // at a receiver, only the stores that send can do that
            return !problem.is(admin::AlarmId::kSecondSender) ||
                   (found.status && std::ranges::any_of(found.status->here.second_senders,
                                                        &admin::SecondSender::is_this_store));
        case Remedy::kRestoreLostObjects:
            return found.has_leader() && found.status &&
                   admin::circumstances_of(*found.status).may_have_backup;
        case Remedy::kListLostObjects:
            return found.has_leader() && !session.awaits_backup;
        case Remedy::kAcceptLostObjects:
            return has_lost_objects && !session.awaits_backup;
        case Remedy::kRemoveLostDisk:
            return found.has_leader() && !disks_to_give_up(found).empty() && !may_bring_back;
        case Remedy::kRemoveLostNode:
            if (may_bring_back) return false;
            return problem.is(admin::AlarmId::kNodeDown) ? may_do_without_nodes(found)
                                                         : !nodes_to_give_up(found).empty();
        case Remedy::kScrub:
        case Remedy::kRestoreHistory:
        case Remedy::kReleaseBuckets:
        case Remedy::kAcceptTime:
        case Remedy::kResetDates:
        case Remedy::kVerifySite:
        case Remedy::kPromoteSite:
            return found.has_leader();
        default:
            return true;
    }
}

// Returns nullopt while neither the node nor the person has said it.
std::optional<bool> is_known_alone(const Session& session) {
    if (session.found.knows_whether_alone()) return session.found.is_alone();
    return session.dialog.is_only_node();
}

bool condition_may_hold(const Session& session, When when) {
    const Findings& found = session.found;
    switch (when) {
        case When::kVotersLost:  // not while the membership is unknown either
            return !found.is_alone();
        case When::kDiskReadOnly:
            return !found.read_only_disks().empty();
        case When::kMostDisksBroken:  // a node that can start has enough of its disks
            return !session.has_started_node &&
                   2 * found.disks_down().size() > found.own_disks.size();
        case When::kNodeLost:  // a disk that can still be read is not lost
            return found.status || found.read_only_disks().empty();
        case When::kNothingNewer:
            return found.has_leader() && found.not_known.empty() && found.backlog() == Backlog() &&
                   found.nodes_down().empty() && found.disks_down().empty() &&
                   !found.has_disk_down_elsewhere();
        default:
            return true;
    }
}

// A step gives up nothing that a readable disk or a second history may still have.
bool loss_is_allowed(const Session& session, const base::AdviceStep& step) {
    const base::Loss loss = step.loss;
    if (loss == base::Loss::kNone) return true;
    const Findings& found = session.found;
    if (session.dialog.has_declined_loss() || !found.read_only_disks().empty()) return false;
    // This gives up only files that are gone, and makes the other shards of their disks readable.
    if (step.remedy == Remedy::kAcceptLostSegments) return true;
    if (found.has_disk_lacking_segments()) return false;
    const bool gives_up_shards =
        loss == base::Loss::kMissingShards || loss == base::Loss::kUnknownShards;
    return !gives_up_shards || !found.status || found.status->here.second_histories.empty();
}

Question question_on_disks(std::vector<DiskName> disks) {
    const std::string names = disks.empty() ? "Disks of this node" : disks_text(disks);
    const bool is_one = disks.size() == 1;
    return {.topic = Topic::kDisksGone,
            .facts = fmt::format("{} cannot be used. Check {} first.", names,
                                 is_one ? "its cable and its mount" : "their cables and mounts"),
            .disks = std::move(disks)};
}

Question question_on_nodes(const Findings& found, Topic topic, std::vector<std::string> nodes) {
    if (!found.status) {
        return {.topic = topic,
                .facts = fmt::format(
                    "This node has nothing in {}. Check the paths, the cables and the mounts "
                    "first. The question is about this node.",
                    found.offline.missing_paths.empty() ? "its data directory"
                                                        : disks_text(found.disks_down())),
                .nodes = std::move(nodes)};
    }
    std::string facts = fmt::format(
        "No answer from {}. Starting a node or repairing its network loses nothing, so "
        "try that first.",
        fmt::join(nodes, ", "));
    return {.topic = topic, .facts = std::move(facts), .nodes = std::move(nodes)};
}

Question question_on_sides(const Findings& found, const Problem& problem) {
    return {.topic = Topic::kSideGivenUp,
            .facts = fmt::format(
                "Stop all clients first. {}. The side of {} has {} leader. Keep a side that has "
                "one, and run `hamster repair` on each node of the other. What only this node has "
                "is kept, and is brought back afterwards.",
                problem.planned.alarm.text, found.node(), found.has_leader() ? "a" : "no"),
            .nodes = {found.node()}};
}

}  // namespace

bool step_applies(const Session& session, const Problem& problem, const base::AdviceStep& step) {
    // Which nodes and disks count as down depends on the answers, so the remedies decide that.
    const admin::Circumstances seen{.is_alone = is_known_alone(session)};
    return step.remedy && admin::can_apply(step, seen) &&
           remedy_applies(session, problem, *step.remedy) &&
           condition_may_hold(session, step.when) && loss_is_allowed(session, step);
}

bool step_is_due(const Session& session, const Problem& problem, const base::AdviceStep& step) {
    // No wait brings a lost version back, and this step leaves all others as they are.
    if (step.remedy == Remedy::kRestoreLostObjects) return true;
    // Shards are given up only when no more of them are being rebuilt.
    if (step.loss == base::Loss::kMissingShards && session.found.status &&
        session.standstill() < kPatience)
        return false;
    constexpr When kLasting[] = {When::kVotersLost, When::kSideGivenUp, When::kMostDisksBroken};
    if (follows_failure(step.when) || std::ranges::contains(kLasting, step.when))
        return session.has_lasted(problem, kPatience);
    return !admin::needs_answer(step) || session.has_settled(problem);
}

bool follows_failure(When when) {
    return when == When::kItStays || when == When::kItStaysAlone || when == When::kItStaysInCluster;
}

std::optional<Question> question_on_membership(const Session& session, When when) {
    if ((when != When::kItStaysAlone && when != When::kItStaysInCluster) || is_known_alone(session))
        return std::nullopt;
    return Question{.topic = Topic::kOnlyNode,
                    .facts =
                        "No disk says whether this node belongs to a cluster. A member of a "
                        "cluster is replaced, and gets its data from the other nodes. A single "
                        "node needs its backup."};
}

std::optional<Question> question_on_intent(const Findings& found, const Problem& problem,
                                           Remedy remedy) {
    if (remedy != Remedy::kRemoveLostNode || !problem.is(admin::AlarmId::kNodeDown))
        return std::nullopt;
    return Question{.topic = Topic::kNoReplacement,
                    .facts = fmt::format("It is safer to replace {}: with fewer nodes, objects "
                                         "survive fewer failures. If you have a machine for that, "
                                         "say no.",
                                         fmt::join(found.nodes_down(), ", ")),
                    .nodes = found.nodes_down()};
}

std::optional<Question> question_for(const Findings& found, const Problem& problem,
                                     const base::AdviceStep& step) {
    const std::string facts = problem.sentence();
    switch (step.when) {
        case When::kAlways:
        case When::kItStays:
        case When::kItStaysAlone:
        case When::kItStaysInCluster:
        case When::kDiskReadOnly:
            return std::nullopt;
        case When::kDiskBroken:  // a read-only disk is not gone, and replacing it loses nothing
            if (disks_meant(found, problem, step).empty()) return std::nullopt;
            [[fallthrough]];
        case When::kDiskBrokenAlone:
        case When::kDisksLost:
        case When::kMostDisksBroken:
            return question_on_disks(disks_meant(found, problem, step));
        case When::kVotersLost:  // they may all run, and be unable to vote
            if (found.nodes_down().empty()) return std::nullopt;
            return question_on_nodes(found, Topic::kNodesCannotVote, found.nodes_down());
        case When::kNodeLost:
            return question_on_nodes(found, Topic::kNodesGone, nodes_meant(found, problem, step));
        case When::kNothingNewer:
            if (found.status && !found.status->here.recovered_to) {
                return Question{
                    .topic = Topic::kNothingNewer,
                    .facts = facts +
                             " If this store has never been recovered or set back, no newer "
                             "metadata exists. Ending the precaution stops this node for a moment. "
                             "Lifecycle rules then delete again."};
            }
            return Question{.topic = Topic::kNothingNewer,
                            .facts = facts +
                                     " The shards of later objects are kept in case newer "
                                     "metadata turns up, which only costs space. Ending "
                                     "that stops this node for a moment. Lifecycle rules then "
                                     "delete again, also those that were removed in the lost "
                                     "time, so check them and the object locks first.\n"
                                     "If you have found a newer file of `hamster backup-metadata`, "
                                     "say no: stop the node, and run `hamster recover -from FILE`. "
                                     "`hamster repair` then brings back the objects that were "
                                     "written since the recovery."};
        case When::kOriginalGone:
            return Question{.topic = Topic::kOriginalStopped,
                            .facts = facts +
                                     " After a yes, it sends and deletes as the original "
                                     "did."};
        case When::kClocksRight:
            return Question{
                .topic = Topic::kTimeRight,
                .facts = fmt::format("By the clocks of the store it is {}.{}",
                                     found.status ? found.status->here.time : "",
                                     step.remedy == Remedy::kAcceptTime
                                         ? " After a yes, locks and undo windows advance to this "
                                           "time, which cannot be undone."
                                         : "")};
        case When::kSideGivenUp:
            return question_on_sides(found, problem);
        case When::kFirstSiteLost:
            return Question{.topic = Topic::kFirstSiteLost,
                            .facts = facts + " If it still takes writes, the sites will differ."};
    }
    std::unreachable();
}

}  // namespace hamster::repair
