#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/units.h"
#include "repair/steps.h"

namespace hamster::repair {

using base::Remedy;
using runtime::Task;

namespace {

// A member that waits holds the lock of its disks only while it tries to start.
constexpr runtime::Micros kLockedAtMost = std::chrono::seconds(30);

// One step of these kinds. If it fails with `stop_refusal_` set, the person must stop the node.
class StoppedStep {
  public:
    StoppedStep(Session* session, base::AdviceStep step)
        : session_(session), step_(step), may_run_(!session->found.is_stopped()) {}

    StepTask take(Remedy remedy);

  private:
    StepTask dispatch(Remedy remedy);
    Task<Result<void>> stop_node();
    Task<Result<OfflineReport>> run(OfflineStep step);
    StepTask perform(OfflineStep step, std::string command, Cost cost);
    StepTask perform_with_consent(OfflineStep step, std::string command, Cost cost,
                                  std::string facts);
    Task<Answer> ask_for_backup();

    StepTask restart();
    StepTask accept_lost_segments();
    StepTask accept_lost_disks();
    StepTask replace_missing_disk();
    StepTask recover();
    StepTask restore_metadata();
    StepTask finish_recovery(OfflineStep step, OfflineReport preview);
    StepTask drop_unknown_shards();
    StepTask restore_files();
    StepTask perform_without_loss(OfflineStep step, std::string command);

    Session* session_;
    base::AdviceStep step_;
    bool may_run_;  // the node's process
    std::optional<std::string> stop_refusal_;
};

StepTask StoppedStep::take(Remedy remedy) {
    auto end = co_await dispatch(remedy);
    if (end || !stop_refusal_) co_return end;
    co_return StepEnd{StepEnd::Kind::kEndsRun, NextAction{.kind = NextAction::Kind::kStopNode,
                                                          .node = session_->found.node(),
                                                          .text = *stop_refusal_}};
}

StepTask StoppedStep::dispatch(Remedy remedy) {
    switch (remedy) {
        case Remedy::kRestartNode:
            return restart();
        case Remedy::kAcceptLostSegments:
            return accept_lost_segments();
        case Remedy::kAcceptLostDisks:
            return accept_lost_disks();
        case Remedy::kReplaceMissingDisk:
            return replace_missing_disk();
        case Remedy::kRecover:
            return recover();
        case Remedy::kRestoreMetadata:
            return restore_metadata();
        case Remedy::kDropUnknownShards:
            return drop_unknown_shards();
        case Remedy::kRestoreFile:
            return restore_files();
        case Remedy::kRenameEpochFile:
            session_->tell(Notice::Kind::kRemark,
                           "Nothing is lost. But this file says whether a recovery is unfinished, "
                           "so the node will report one. If it has had none, no newer metadata "
                           "exists.");
            return perform_without_loss({.remedy = remedy},
                                        "write a new cluster.epoch, and keep the damaged one");
        default:
            return perform_without_loss({.remedy = remedy}, "");
    }
}

Task<Result<void>> StoppedStep::stop_node() {
    if (!may_run_) co_return Result<void>{};
    auto stopped = co_await session_->stop_node();
    may_run_ = !stopped;
    if (!stopped && stopped.error().code == Code::kUnsupported)
        stop_refusal_ = stopped.error().context;
    co_return stopped;
}

// A member that waits need not be stopped, which is good where that takes a person.
Task<Result<OfflineReport>> StoppedStep::run(OfflineStep step) {
    if (!session_->found.is_waiting()) {
        CO_TRY(co_await stop_node());
    }
    const runtime::Micros began = session_->now;
    while (true) {
        auto report = co_await session_->environment->run_offline(step);
        if (report || report.error().code != Code::kConflict || !may_run_) {
            stop_refusal_.reset();
            co_return report;
        }
        const auto stopped = co_await stop_node();
        if (stopped) continue;
        const bool goes_on = co_await session_->wait(kLookInterval);
        if (!goes_on || session_->now - began > kLockedAtMost) co_return report;
    }
}

StepTask StoppedStep::perform(OfflineStep step, std::string command, Cost cost) {
    if (!session_->found.is_waiting()) {
        CO_TRY(co_await stop_node());
    }
    session_->begin_step(step.remedy.value_or(Remedy::kRestartNode), std::move(command),
                         std::move(cost));
    step.is_preview = false;
    CO_TRY(co_await run(std::move(step)));
    // A member that waits and cannot be stopped tries again by itself, only later.
    (void)co_await stop_node();
    co_return StepEnd{};
}

StepTask StoppedStep::perform_with_consent(OfflineStep step, std::string command, Cost cost,
                                           std::string facts) {
    // The last look cannot have seen a read-only disk if it failed, or if the node had its lock.
    const OfflineStep only_open;
    CO_TRY_ASSIGN(const OfflineReport disks,
                  co_await session_->environment->run_offline(only_open));
    if (!disks.read_only_paths.empty()) {
        const std::string& path = disks.read_only_paths.front();
        co_return StepEnd{
            StepEnd::Kind::kEndsRun,
            NextAction{.kind = NextAction::Kind::kRemedy,
                       .remedy = Remedy::kCopyDisk,
                       .node = session_->found.node(),
                       .disk = {.path = path},
                       .text = fmt::format("{} can still be read. {}", path,
                                           base::AdviceStep(Remedy::kCopyDisk).text())}};
    }
    const bool agrees = co_await session_->accepts_loss(step.remedy.value_or(Remedy::kRestartNode),
                                                        cost, std::move(facts));
    if (!agrees) co_return unchanged_step();
    co_return co_await perform(std::move(step), std::move(command), std::move(cost));
}

StepTask StoppedStep::perform_without_loss(OfflineStep step, std::string command) {
    CO_TRY(co_await run(step));
    const Cost none;
    co_return co_await perform(std::move(step), std::move(command), none);
}

StepTask StoppedStep::restart() {
    const Findings& found = session_->found;
    if (found.is_ready() && found.has_leader() && !found.is_alone()) {
        const admin::StopRequest request{.node = found.node()};
        CO_TRY_ASSIGN(const auto verdict, co_await session_->call<admin::StopVerdict>(
                                              "POST /v1/cluster/can-stop", request));
        if (!verdict.can_stop)
            co_return fail(Code::kUnavailable,
                           "the node cannot be restarted now: " + verdict.reason);
    }
    CO_TRY(co_await stop_node());
    session_->begin_step(Remedy::kRestartNode, "restart the node");
    co_return StepEnd{};
}

StepTask StoppedStep::accept_lost_segments() {
    const Findings& found = session_->found;
    // A node that serves its clients does so until the person has answered.
    if (!found.status) {
        CO_TRY(co_await stop_node());
    }
    std::string facts = "The node will start without the missing files, and keep all other shards.";
    if (found.process.reason == Reason::kIncompleteCopy) {
        facts.insert(0,
                     "The original of this copy may still have the missing files. To lose nothing, "
                     "say no, and copy it again or unpack a whole archive. ");
    }
    const Cost cost{.loss = step_.loss};
    const bool agrees =
        co_await session_->accepts_loss(Remedy::kAcceptLostSegments, cost, std::move(facts));
    if (!agrees) co_return unchanged_step();
    CO_TRY(co_await stop_node());
    session_->begin_step(Remedy::kAcceptLostSegments, "", cost);
    CO_TRY(co_await session_->environment->start(true));
    co_return StepEnd{};
}

StepTask StoppedStep::accept_lost_disks() {
    const OfflineStep step{.remedy = Remedy::kAcceptLostDisks};
    CO_TRY_ASSIGN(const OfflineReport preview, co_await run(step));
    const Cost cost{.loss = step_.loss, .since = preview.since};
    std::string facts =
        "The node will go on with the disks that are left. Objects that need the others cannot be "
        "read.";
    if (!preview.warning.empty()) facts += " " + preview.warning;
    co_return co_await perform_with_consent(step, "", cost, std::move(facts));
}

StepTask StoppedStep::replace_missing_disk() {
    const std::vector<DiskName> down = session_->found.disks_down();
    if (down.empty()) co_return unchanged_step();
    const DiskName& old = down.front();
    const Question question{.topic = Topic::kNewDisk,
                            .facts = fmt::format("A new disk can take the place of {}.", old.path),
                            .disks = {old}};
    const Answer answer = co_await session_->dialog.ask(question);
    if (!answer.is_yes) co_return unchanged_step();
    const OfflineStep step{
        .remedy = Remedy::kReplaceMissingDisk, .disk = old.path, .path = answer.path};
    CO_TRY_ASSIGN(const OfflineReport preview, co_await run(step));
    const Cost cost{.loss = step_.loss, .since = preview.since};
    co_return co_await perform_with_consent(
        step, fmt::format("hamster disk replace {} {}", old.path, answer.path), cost,
        "The missing disk may have newer metadata than those that are left.");
}

Task<Answer> StoppedStep::ask_for_backup() {
    return session_->dialog.ask(
        {.topic = Topic::kMetadataBackup,
         .facts = "A backup of the metadata is used if it is newer than what is left here."});
}

StepTask StoppedStep::recover() {
    const OfflineStep step{.remedy = Remedy::kRecover};
    CO_TRY_ASSIGN(OfflineReport preview, co_await run(step));
    const bool is_damaged = session_->found.process.reason == Reason::kMetadataDamaged;
    const bool offers_backup = is_damaged && !preview.loses_nothing && preview.newer_nodes.empty();
    // A file that cannot be used must not prevent the recovery from what is left.
    for (int tries = 0; offers_backup && tries < kMostRefusals; ++tries) {
        const Answer backup = co_await ask_for_backup();
        if (!backup.is_yes) break;
        const OfflineStep restore{.remedy = Remedy::kRestoreMetadata, .path = backup.path};
        auto with_backup = co_await run(restore);
        if (with_backup) co_return co_await finish_recovery(restore, std::move(*with_backup));
        session_->tell(Notice::Kind::kRemark,
                       fmt::format("That file cannot be used: {}.", with_backup.error().context));
        session_->dialog.forget_paths();
    }
    co_return co_await finish_recovery(step, std::move(preview));
}

StepTask StoppedStep::restore_metadata() {
    const Answer backup = co_await ask_for_backup();
    if (!backup.is_yes) co_return unchanged_step();
    const OfflineStep step{.remedy = Remedy::kRestoreMetadata, .path = backup.path};
    CO_TRY_ASSIGN(OfflineReport preview, co_await run(step));
    co_return co_await finish_recovery(step, std::move(preview));
}

StepTask StoppedStep::finish_recovery(OfflineStep step, OfflineReport preview) {
    if (!preview.newer_nodes.empty()) {
        const std::string& node = preview.newer_nodes.front();
        co_return StepEnd{
            StepEnd::Kind::kEndsRun,
            NextAction{.kind = NextAction::Kind::kRepairElsewhere,
                       .node = node,
                       .text = fmt::format("Run `hamster repair` on {}, which has newer metadata "
                                           "than this node.",
                                           node)}};
    }
    step.agreed_index = preview.state_index;
    const std::string command = step.path.empty() ? "" : "hamster recover -from " + step.path;
    if (preview.loses_nothing) {
        const Cost none;
        co_return co_await perform(std::move(step), command, none);
    }
    std::string facts = fmt::format(
        "This node will go on {}, and delete no shard.",
        session_->found.is_alone() ? "with the metadata that is left" : "as the only voter");
    if (!preview.warning.empty()) facts += " " + preview.warning;
    if (!preview.silent_nodes.empty()) {
        const std::string silent = fmt::format("No answer from {}, which may have newer metadata.",
                                               fmt::join(preview.silent_nodes, ", "));
        facts += " " + silent;
        // A node that waits at its start could not name them earlier.
        if (step_.when == base::When::kVotersLost) {
            const Question question{
                .topic = Topic::kNodesCannotVote, .facts = silent, .nodes = preview.silent_nodes};
            const bool stay_away = co_await session_->dialog.confirm(question);
            if (!stay_away) co_return unchanged_step();
        }
    }
    const Cost cost{.loss = base::Loss::kLaterChanges, .since = preview.since};
    co_return co_await perform_with_consent(std::move(step), command, cost, std::move(facts));
}

StepTask StoppedStep::drop_unknown_shards() {
    const OfflineStep step{.remedy = Remedy::kDropUnknownShards};
    CO_TRY_ASSIGN(const OfflineReport preview, co_await run(step));
    if (!preview.awaited.empty()) {
        co_return unchanged_step(NextAction{
            .text = fmt::format("Bring back {}, or give them up. The recovery can end only then, "
                                "because they may have newer metadata.",
                                fmt::join(preview.awaited, ", "))});
    }
    const std::uint64_t shards = preview.unknown_shards + preview.misplaced_shards;
    if (shards == 0) {
        const Cost none;
        co_return co_await perform(step, "", none);
    }
    const Cost cost{.loss = step_.loss, .bytes = preview.bytes};
    co_return co_await perform_with_consent(
        step, "", cost,
        fmt::format("This node keeps {} that the recovered metadata does not expect here.",
                    base::count_text(shards, "shard")));
}

StepTask StoppedStep::restore_files() {
    const Question question{.topic = Topic::kSavedKeys,
                            .facts =
                                "The damaged files can be taken from a backup of this data "
                                "directory, or from the unpacked archive of its keys."};
    const Answer folder = co_await session_->dialog.ask(question);
    if (!folder.is_yes) {
        co_return unchanged_step(
            NextAction{.kind = NextAction::Kind::kRemedy,
                       .remedy = Remedy::kRestoreFile,
                       .node = session_->found.node(),
                       .text = "Find the saved key files of this node, and run `hamster repair` "
                               "again. Keep its disks."});
    }
    const OfflineStep step{.remedy = Remedy::kRestoreFile, .path = folder.path};
    co_return co_await perform_without_loss(step, "restore the key files from " + folder.path);
}

}  // namespace

bool needs_stopped_node(Remedy remedy) {
    using enum base::Remedy;
    constexpr Remedy kStopping[] = {
        kRestartNode,     kAcceptLostSegments, kAcceptLostDisks, kReplaceMissingDisk,
        kRecover,         kRestoreMetadata,    kRejoin,          kDropUnknownShards,
        kRenameEpochFile, kRestoreFile};
    return std::ranges::contains(kStopping, remedy);
}

StepTask take_stopped_step(Session* session, Remedy remedy, base::AdviceStep step) {
    StoppedStep taking(session, step);
    co_return co_await taking.take(remedy);
}

}  // namespace hamster::repair
