#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "admin/ops/backups/backup_restore.h"
#include "admin/ops/disks/disks.h"
#include "admin/ops/losses.h"
#include "base/units.h"
#include "repair/steps.h"

namespace hamster::repair {

using base::Remedy;
using runtime::Task;

namespace {

constexpr std::size_t kMostExamples = 5;
// The names of so many versions are kept for one question. Any more need another step.
constexpr std::size_t kMostAcceptedAtOnce = 100'000;
// Without a terminal, each notice of progress is a line.
constexpr std::size_t kRecordedPerNotice = 100;

void count_unreadable(const admin::UnsafeObject& object, UnreadableCount* count,
                      std::vector<admin::VersionName>* lost) {
    if (object.state == admin::ObjectState::kUnavailable) {
        ++count->unavailable;
    } else if (object.state == admin::ObjectState::kLost && !object.accepted) {
        if (++count->lost == 1 || object.modified < count->oldest_lost)
            count->oldest_lost = object.modified;
        ++count->lost_by_bucket[object.bucket];
        if (lost != nullptr && lost->size() < kMostAcceptedAtOnce)
            lost->push_back({object.bucket, object.key, object.version_id});
    } else {
        return;
    }
    if (count->examples.size() < kMostExamples)
        count->examples.push_back(object.bucket + "/" + object.key);
}

// `lost`, unless it is null, gets the first of the versions that count as lost.
Task<Result<UnreadableCount>> survey_unreadable(Session* session,
                                                std::vector<admin::VersionName>* lost) {
    UnreadableCount count;
    admin::UnsafeRequest request{.lost = true};
    do {
        session->tell(Notice::Kind::kProgress,
                      fmt::format("Looking for objects that cannot be read: {} so far",
                                  count.unavailable + count.lost));
        CO_TRY_ASSIGN(auto page, co_await session->call<admin::UnsafePage>(
                                     "POST /v1/objects/unsafe", request));
        for (const admin::UnsafeObject& object : page.objects)
            count_unreadable(object, &count, lost);
        request.after = std::move(page.next);
        const bool goes_on = co_await session->may_go_on();
        if (!goes_on) co_return fail(Code::kClosed, "the search was interrupted");
    } while (request.after);
    co_return count;
}

std::string unreadable_text(const UnreadableCount& count) {
    return fmt::format("{} cannot be read, such as {}.",
                       base::count_text(count.unavailable + count.lost, "version"),
                       fmt::join(count.examples, ", "));
}

// Returns the restore once it has ended, or has been stuck for long.
Task<Result<admin::BackupRestoreJob>> run_restore_of_lost(Session* session, std::string backup,
                                                          std::string bucket) {
    const admin::BackupRestoreRequest request{.name = backup, .bucket = bucket, .lost = true};
    CO_TRY_ASSIGN(auto last, co_await session->call<admin::LastBackupRestore>(
                                 "POST /v1/backups/restore/begin", request));
    const std::string id = last.restore ? last.restore->id : "";
    for (runtime::Micros worked_at = session->now;;) {
        if (!last.restore || last.restore->id != id)
            co_return fail(Code::kConflict, "the node has restarted, or begun another restore");
        admin::BackupRestoreJob job = std::move(*last.restore);
        if (job.error.empty()) worked_at = session->now;
        if (!job.is_running() || session->now - worked_at >= kPatience) co_return job;
        session->tell(
            Notice::Kind::kProgress,
            fmt::format("Checking {} against the backup {}: {} so far, {} repaired", bucket, backup,
                        base::count_text(job.present, "version"), job.repaired));
        const bool goes_on = co_await session->wait(kLookInterval);
        if (!goes_on) co_return fail(Code::kClosed, "the wait for the restore was interrupted");
        CO_TRY_ASSIGN(last,
                      co_await session->call<admin::LastBackupRestore>("POST /v1/backups/restore"));
    }
}

// What a person has to do about a backup whose repository has not been opened.
std::string how_to_reach(const Findings& found, const admin::BackupInfo& backup) {
    if (!backup.place.starts_with('/'))
        return fmt::format("Make sure that this node can reach {}.", backup.place);
    if (backup.node.empty() || backup.node == found.node() || backup.node_is_down)
        return fmt::format("Plug in its disk, and mount it so that {} is there.", backup.place);
    return fmt::format("Plug in its disk on {}, and run `hamster repair` there.", backup.node);
}

struct RestoreRound {
    std::uint64_t repaired = 0;
    std::string obstacles{};  // sentences about the backups that could not be used
};

// Returns why the backup cannot be used, as whole sentences, or an empty text.
Task<Result<std::string>> restore_bucket_from(Session* session, const admin::BackupInfo* backup,
                                              std::string bucket, UnreadableCount* count) {
    // A copy of a data directory must not lock the repository of its original.
    if (backup->paused) co_return "it is paused until `hamster confirm-move`.";
    session->begin_step(
        Remedy::kRestoreLostObjects,
        fmt::format("hamster backup restore {} -bucket {} -lost", backup->name, bucket));
    const auto job = co_await run_restore_of_lost(session, backup->name, bucket);
    if (!job && session->is_interrupted) co_return std::unexpected(job.error());
    const std::string error = job ? job->error : job.error().context;
    if (!job || !error.empty()) {
        session->steps.back().error = error;
        const bool is_unopened = job && job->snapshot.empty();
        co_return fmt::format("{}{}{}", error, error.ends_with('?') ? "" : ".",
                              is_unopened ? " " + how_to_reach(session->found, *backup) : "");
    }
    std::uint64_t& lost = count->lost_by_bucket[bucket];
    lost -= std::min(lost, job->repaired);
    session->lost_after_restore[{backup->name, bucket}] = lost;
    session->tell(Notice::Kind::kRemark,
                  fmt::format("Repaired {} in {} from the snapshot of {}.{}",
                              base::count_text(job->repaired, "version"), bucket, job->moment,
                              job->differences.empty() ? "" : " " + job->differences.front()));
    co_return "";
}

Task<Result<RestoreRound>> restore_from_backups(Session* session, UnreadableCount* count) {
    RestoreRound round;
    if (!session->found.status) co_return round;
    const admin::NodeStatus& here = session->found.status->here;
    // Metadata that went back has forgotten the later runs of a backup, so their dates say nothing.
    const std::string since = here.recovered_to ? "" : count->oldest_lost;
    for (const admin::BackupInfo& backup : here.backups) {
        for (const auto& [bucket, lost] : count->lost_by_bucket) {
            const AtStake stake{.since = since, .buckets = {bucket}};
            const std::uint64_t before = lost;
            if (before <= session->lost_after_restore[{backup.name, bucket}] ||
                !stake.may_be_in(backup))
                continue;
            CO_TRY_ASSIGN(const std::string obstacle,
                          co_await restore_bucket_from(session, &backup, bucket, count));
            round.repaired += before - lost;
            if (obstacle.empty()) continue;
            round.obstacles += fmt::format(" The backup {} may have {}, but cannot be used: {}",
                                           backup.name, count->lost == 1 ? "it" : "them", obstacle);
            break;
        }
    }
    count->lost -= round.repaired;
    // One backup that has had everything makes the others unnecessary.
    if (count->lost == 0) round.obstacles.clear();
    co_return round;
}

// Counts again, and asks whether to give up `whom`. Returns what was agreed to.
Task<Result<std::optional<Cost>>> agree_to_give_up(Session* session, Remedy remedy,
                                                   std::string whom) {
    CO_TRY_ASSIGN(const UnreadableCount count, co_await survey_unreadable(session, nullptr));
    const Cost cost{.loss = base::Loss::kMissingShards, .objects = count.unavailable};
    const bool agrees = co_await session->accepts_loss(
        remedy, cost,
        fmt::format("Nothing more can be rebuilt without {}. What is given up can never return.",
                    whom));
    if (!agrees) co_return std::nullopt;
    co_return cost;
}

StepTask give_up_nodes(Session* session, std::vector<std::string> nodes, Cost cost) {
    for (const std::string& node : nodes) {
        session->begin_step(Remedy::kRemoveLostNode, fmt::format("hamster remove {} -lost", node),
                            cost);
        const admin::RemoveRequest request{.node = node, .lost = true, .agreed = true};
        CO_TRY(co_await session->call<admin::Removal>("POST /v1/cluster/remove", request));
    }
    co_return StepEnd{};
}

}  // namespace

std::vector<DiskName> disks_to_give_up(const Findings& found) {
    std::vector<DiskName> disks;
    for (const admin::DiskStatus& disk : found.own_disks) {
        if (disk.is_out() && !disk.read_only && !disk.is_empty() && !disk.replaced_by.empty())
            disks.push_back({disk.disk, disk.path});
    }
    return disks;
}

std::vector<std::string> nodes_to_give_up(const Findings& found) {
    std::vector<std::string> nodes = found.nodes_down();
    std::erase_if(nodes, [&found](const std::string& one) { return !found.is_being_rebuilt(one); });
    return nodes;
}

StepTask restore_lost_objects(Session* session) {
    const bool was_asked = std::exchange(session->awaits_backup, false);
    CO_TRY_ASSIGN(UnreadableCount count, co_await survey_unreadable(session, nullptr));
    CO_TRY_ASSIGN(RestoreRound round, co_await restore_from_backups(session, &count));
    // What is left is counted again, and asked about, at the next look.
    if (round.repaired > 0) co_return StepEnd{};
    if (round.obstacles.empty()) co_return unchanged_step();
    const Question question{.topic = Topic::kDidNotHelp,
                            .facts = unreadable_text(count) + round.obstacles,
                            .remedy = Remedy::kRestoreLostObjects};
    // Other steps come before the end of the run, and a scrub can take hours.
    if (session->mode != Mode::kInteractive && !was_asked)
        session->tell(Notice::Kind::kRemark, question.facts);
    const bool is_given_up = co_await session->dialog.confirm(question);
    if (session->mode == Mode::kInteractive && !was_asked) {
        // Whatever the answer is, the disk may have been plugged in while the question was open.
        CO_TRY_ASSIGN(round, co_await restore_from_backups(session, &count));
        if (round.repaired > 0) co_return StepEnd{};
    }
    if (is_given_up || round.obstacles.empty()) co_return unchanged_step();
    session->awaits_backup = true;
    co_return unchanged_step(NextAction{.kind = NextAction::Kind::kRemedy,
                                        .remedy = Remedy::kRestoreLostObjects,
                                        .node = session->found.node(),
                                        .text = unreadable_text(count) + round.obstacles});
}

StepTask list_lost_objects(Session* session) {
    session->begin_step(Remedy::kListLostObjects);
    CO_TRY_ASSIGN(const UnreadableCount count, co_await survey_unreadable(session, nullptr));
    session->unreadable = count;
    if (count.examples.empty()) co_return unchanged_step();
    session->tell(Notice::Kind::kRemark, unreadable_text(count));
    if (count.lost == 0) co_return unchanged_step();
    co_return unchanged_step(
        NextAction{.text = "Download the versions that `hamster objects -lost` lists from a second "
                           "site or a replica, and put them back with `hamster put-back`."});
}

StepTask remove_lost_disks(Session* session) {
    const std::vector<DiskName> disks = disks_to_give_up(session->found);
    CO_TRY_ASSIGN(const auto cost,
                  co_await agree_to_give_up(session, Remedy::kRemoveLostDisk, disks_text(disks)));
    if (!cost) co_return unchanged_step();
    for (const DiskName& disk : disks) {
        session->begin_step(Remedy::kRemoveLostDisk,
                            fmt::format("hamster disk remove {} -lost", disk.name), *cost);
        const admin::RemoveDiskRequest request{.disk = disk.name, .lost = true, .agreed = true};
        CO_TRY(co_await session->call<admin::DiskRemoval>("POST /v1/disks/remove", request));
    }
    co_return StepEnd{};
}

StepTask remove_lost_nodes(Session* session) {
    const std::vector<std::string> nodes = nodes_to_give_up(session->found);
    const std::string names = fmt::format("{}", fmt::join(nodes, ", "));
    CO_TRY_ASSIGN(const auto cost,
                  co_await agree_to_give_up(session, Remedy::kRemoveLostNode, names));
    if (!cost) co_return unchanged_step();
    co_return co_await give_up_nodes(session, nodes, *cost);
}

StepTask do_without_nodes(Session* session) {
    const std::vector<std::string> nodes = session->found.nodes_down();
    const std::string names = fmt::format("{}", fmt::join(nodes, ", "));
    CO_TRY_ASSIGN(const UnreadableCount count, co_await survey_unreadable(session, nullptr));
    if (count.unavailable + count.lost > 0) {
        session->tell(
            Notice::Kind::kRemark,
            fmt::format("{} cannot be read without {}, so nothing is given up now.",
                        base::count_text(count.unavailable + count.lost, "version"), names));
        co_return unchanged_step();
    }
    const Cost cost{.loss = base::Loss::kMissingShards, .objects = 0};
    const bool agrees = co_await session->accepts_loss(
        Remedy::kRemoveLostNode, cost,
        fmt::format(
            "Each version that the store lists can be read without {}. A node that is "
            "given up can never return, and neither can the later changes that only it has.",
            names));
    if (!agrees) co_return unchanged_step();
    co_return co_await give_up_nodes(session, nodes, cost);
}

StepTask accept_lost_objects(Session* session) {
    // More versions may have been found lost since the backups were last tried.
    CO_TRY_ASSIGN(StepEnd restored, co_await restore_lost_objects(session));
    if (restored.kind == StepEnd::Kind::kChanged || restored.next) co_return restored;
    std::vector<admin::VersionName> lost;
    CO_TRY_ASSIGN(session->unreadable, co_await survey_unreadable(session, &lost));
    if (lost.empty()) co_return unchanged_step();
    const Cost cost{.loss = base::Loss::kMissingShards, .objects = lost.size()};
    const bool agrees = co_await session->accepts_loss(
        Remedy::kAcceptLostObjects, cost,
        "The loss will be recorded, which ends the alarm. Nothing is deleted, and `hamster "
        "put-back` still takes a copy later.");
    if (!agrees) co_return unchanged_step();
    session->begin_step(Remedy::kAcceptLostObjects, "", cost);
    for (std::size_t done = 0; done < lost.size(); ++done) {
        if (done % kRecordedPerNotice == 0) {
            session->tell(Notice::Kind::kProgress,
                          fmt::format("Recorded {} of {}", done, lost.size()));
        }
        CO_TRY(co_await session->call<admin::AcceptedLoss>("POST /v1/losses/accept", lost[done]));
    }
    co_return StepEnd{};
}

}  // namespace hamster::repair
