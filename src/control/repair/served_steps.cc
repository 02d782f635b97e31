#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "admin/ops/disks/disks.h"
#include "admin/ops/object_lock.h"
#include "admin/ops/second_history.h"
#include "admin/ops/site/sites.h"
#include "admin/ops/store_copies.h"
#include "admin/ops/transfer/replication.h"
#include "base/units.h"
#include "repair/steps.h"

namespace hamster::repair {

using base::Remedy;
using runtime::Task;

namespace {

// One percent of a large disk, or one large object, can take this long.
constexpr runtime::Micros kLongestSilentWork = std::chrono::minutes(15);

// The run ends, and the store goes on by itself.
StepEnd step_goes_on() { return {.kind = StepEnd::Kind::kEndsRun}; }

StepTask scrub_disks(Session* session) {
    session->begin_step(Remedy::kScrub);
    CO_TRY_ASSIGN(const auto begun, co_await session->call<admin::Scrub>("POST /v1/scrub"));
    admin::NodeStatus before;
    for (runtime::Micros moved_at = session->now; session->now - moved_at < kLongestSilentWork;) {
        const bool goes_on = co_await session->wait(kLookInterval);
        if (!goes_on) break;
        CO_TRY_ASSIGN(auto status, co_await session->call<admin::Status>("GET /v1/status"));
        const admin::NodeStatus& here = status.here;
        if (here.uptime_seconds < before.uptime_seconds)
            co_return fail(Code::kUnavailable, "the node was restarted during the scrub");
        // A scrub does not end on damaged metadata, whose alarm has steps of its own.
        const bool has_damage = here.contradictions.recent && here.contradictions.count == 0;
        if (here.scrub_passes >= begun.scrub_passes || has_damage) co_return StepEnd{};
        session->tell(Notice::Kind::kProgress, fmt::format("Scrubbing: {} %", here.scrub_percent));
        if (here.scrub_percent != before.scrub_percent) moved_at = session->now;
        before = std::move(status.here);
    }
    co_return step_goes_on();
}

// With -same-device, the empty mount point of a dead disk is a free path too. It is no new disk,
// because it lies on the device of a disk that works.
bool is_device_in_use(const Findings& found, const std::string& device) {
    return !device.empty() &&
           std::ranges::any_of(found.own_disks, [&device](const admin::DiskStatus& disk) {
               return !disk.is_out() && disk.device == device;
           });
}

StepTask replace_served_disk(Session* session, const Problem* problem) {
    const admin::DiskStatus* const disk = session->found.own_disk(problem->planned.alarm.subject);
    if (disk == nullptr) co_return unchanged_step();
    const DiskName old{disk->disk, disk->path};
    Question question{.topic = Topic::kNewDisk, .disks = {old}};
    question.facts =
        fmt::format("A new disk can take the place of {}.", disks_text(question.disks));
    const auto unused = co_await session->call<admin::FreePaths>("POST /v1/disks/free");
    if (unused) {
        for (const admin::FreePath& one : unused->paths) {
            if (!is_device_in_use(session->found, one.device)) question.choices.push_back(one.path);
        }
    }
    const Answer answer = co_await session->dialog.ask(question);
    if (!answer.is_yes) {
        co_return unchanged_step(NextAction{
            .kind = NextAction::Kind::kRemedy,
            .remedy = Remedy::kReplaceDisk,
            .node = session->found.node(),
            .disk = old,
            .text = fmt::format("Mount a new, empty disk for {}, and run `hamster repair` again.",
                                disks_text(question.disks))});
    }
    session->begin_step(Remedy::kReplaceDisk,
                        fmt::format("hamster disk replace {} {}", old.name, answer.path));
    const admin::ReplaceDiskRequest request{.disk = old.name, .path = answer.path};
    CO_TRY_ASSIGN(const auto added,
                  co_await session->call<admin::AddedDisk>("POST /v1/disks/replace", request));
    if (added.unnamed) {
        session->tell(Notice::Kind::kRemark,
                      fmt::format("The node remembers {}. Put it into its settings in place of {} "
                                  "too, and mount it at each boot.",
                                  answer.path, old.path));
    }
    co_return StepEnd{};
}

// Returns the answer after the work, or the last one if the work goes on.
Task<Result<admin::HistoryAnswer>> work_on_histories(Session* session, std::string action) {
    admin::ResolveRequest request{.action = std::move(action)};
    for (const runtime::Micros began = session->now;; request.action = "look") {
        CO_TRY_ASSIGN(auto answer,
                      co_await session->call<admin::HistoryAnswer>("POST /v1/history", request));
        if (!answer.working || session->now - began >= kLongestSilentWork) co_return answer;
        session->tell(Notice::Kind::kProgress, "Working on the second history");
        const bool goes_on = co_await session->wait(kLookInterval);
        if (!goes_on) co_return answer;
    }
}

StepTask restore_histories(Session* session) {
    session->begin_step(Remedy::kRestoreHistory);
    CO_TRY_ASSIGN(const auto answer, co_await work_on_histories(session, "restore"));
    if (answer.working) co_return step_goes_on();
    for (const admin::HistoryReport& history : answer.histories) {
        std::string text = fmt::format("{}: {}.", history.path, history.summary);
        if (history.change_count > 0) {
            text += fmt::format(
                " `hamster history` lists {}, such as deletes, that you may have "
                "to repeat.",
                base::count_text(history.change_count, "other change"));
        }
        session->tell(Notice::Kind::kRemark, std::move(text));
    }
    co_return StepEnd{};
}

// A restore passes over a history that needs a restart, so that one is not beyond it.
bool is_beyond_restore(const admin::HistoryReport& history) {
    using Report = admin::HistoryReport;
    return (history.state == Report::kDiffers && history.failed_count > 0) ||
           history.state == Report::kUnreadable || history.state == Report::kMissing;
}

std::string why_not_restored(const admin::HistoryReport& history) {
    std::string text = fmt::format("The second history in {} could not be restored whole: {}.",
                                   history.path, history.summary);
    const auto failed = std::ranges::find_if(
        history.versions, [](const admin::HistoryVersion& one) { return !one.error.empty(); });
    if (failed == history.versions.end()) return text;
    return text + fmt::format(" The first failure is {}/{}: {}.", failed->bucket, failed->key,
                              failed->error);
}

// Only what a restore has just failed on is offered: since an earlier one, a restart may have
// turned other metadata into the second history. Each history is named in its request, so that one
// which appears meanwhile is not discarded.
StepTask discard_history(Session* session) {
    session->begin_step(Remedy::kRestoreHistory);
    CO_TRY_ASSIGN(const auto seen, co_await work_on_histories(session, "restore"));
    if (seen.working) co_return step_goes_on();
    if (std::ranges::all_of(seen.histories, &admin::HistoryReport::is_settled)) co_return StepEnd{};
    const auto history = std::ranges::find_if(seen.histories, is_beyond_restore);
    if (history == seen.histories.end()) co_return unchanged_step();
    if (history->state == admin::HistoryReport::kMissing) {
        const Question question{.topic = Topic::kDisksGone,
                                .facts = why_not_restored(*history),
                                .disks = {{.path = history->path}}};
        const bool is_gone = co_await session->dialog.confirm(question);
        if (!is_gone) co_return unchanged_step(NextAction{.text = question.facts});
    }
    Cost cost{.loss = base::Loss::kSecondHistory};
    if (history->state == admin::HistoryReport::kDiffers) cost.objects = history->failed_count;
    const bool agrees =
        co_await session->accepts_loss(Remedy::kDiscardHistory, cost, why_not_restored(*history));
    if (!agrees) co_return unchanged_step();
    session->begin_step(Remedy::kDiscardHistory, "", cost);
    const admin::ResolveRequest request{.action = "discard", .path = history->path};
    CO_TRY(co_await session->call<admin::HistoryAnswer>("POST /v1/history", request));
    CO_TRY_ASSIGN(const auto after, co_await work_on_histories(session, "look"));
    co_return after.working ? step_goes_on() : StepEnd{};
}

StepTask release_held_buckets(Session* session, const Problem* problem, admin::HeldBuckets held) {
    // The rollbacks are counted before the question, so that a later one keeps its hold.
    std::vector<admin::ReleaseRequest> releases;
    for (const std::string& bucket : held.first) {
        const admin::BucketRequest request{.bucket = bucket};
        CO_TRY_ASSIGN(const auto hold, co_await session->call<admin::BucketHold>(
                                           "POST /v1/retention/hold", request));
        releases.push_back({static_cast<std::uint32_t>(hold.rollbacks.size()), bucket});
    }
    const Question question{
        .topic = Topic::kLocksSetAgain,
        .facts = fmt::format("The metadata went back, so recent object locks may be missing in {}. "
                             "Until you say yes, no version can be deleted there.",
                             fmt::join(held.first, ", "))};
    const bool are_set = co_await session->dialog.confirm(question);
    if (!are_set) co_return unchanged_step(problem->as_next());
    for (const admin::ReleaseRequest& request : releases) {
        session->begin_step(Remedy::kReleaseBuckets, "hamster retention release " + request.bucket);
        CO_TRY(co_await session->call<admin::Nothing>("POST /v1/retention/release", request));
    }
    co_return StepEnd{};
}

StepTask confirm_moved_store(Session* session) {
    session->begin_step(Remedy::kConfirmMove);
    CO_TRY_ASSIGN(const auto moved,
                  co_await session->call<admin::ConfirmedMove>("POST /v1/confirm-move"));
    for (const auto* const notes : {&moved.not_told, &moved.backups, &moved.unwritable}) {
        for (const std::string& note : *notes) session->tell(Notice::Kind::kRemark, note);
    }
    if (moved.lacking_secrets.empty()) co_return StepEnd{};
    co_return StepEnd{
        .next = NextAction{.text = fmt::format("Run `hamster confirm-move`, which asks for the "
                                               "secrets of {}.",
                                               moved.lacking_secrets.front().title())}};
}

StepTask confirm_clocks(Session* session, Remedy remedy, std::string time) {
    session->begin_step(remedy);
    const admin::TimeRequest request{.time = std::move(time)};
    CO_TRY(co_await session->call<admin::Nothing>(
        remedy == Remedy::kAcceptTime ? "POST /v1/time/accept" : "POST /v1/time/reset", request));
    co_return StepEnd{};
}

StepTask promote_this_site(Session* session, admin::SiteStatus site) {
    const Cost cost{.loss = base::Loss::kLaterChanges, .since = site.last_seen.value_or("")};
    const bool agrees = co_await session->accepts_loss(
        Remedy::kPromoteSite, cost,
        fmt::format("This site will take writes, with what has arrived here. {}",
                    fmt::join(site.reasons, " ")));
    if (!agrees) co_return unchanged_step();
    // A person can take long to answer, and a promotion makes a first site that works read-only.
    CO_TRY_ASSIGN(const auto now, co_await session->call<admin::Status>("GET /v1/status"));
    if (!now.here.site || now.here.site->last_seen != site.last_seen) {
        session->tell(Notice::Kind::kRemark,
                      "The first site has answered meanwhile, or somebody else has promoted this "
                      "one. Nothing was changed.");
        co_return unchanged_step();
    }
    session->begin_step(Remedy::kPromoteSite, "", cost);
    const admin::PromoteSiteRequest request{.agreed = true};
    CO_TRY_ASSIGN(const auto promoted,
                  co_await session->call<admin::PromotedSite>("POST /v1/site/promote", request));
    for (const std::string& missing : promoted.missing)
        session->tell(Notice::Kind::kRemark, missing);
    co_return StepEnd{};
}

Task<Result<admin::LinkTotals>> compare_link(Session* session, admin::LinkChoice link) {
    admin::LinkComparisonRequest request{.link = std::move(link)};
    admin::LinkTotals totals;
    do {
        session->tell(Notice::Kind::kProgress,
                      fmt::format("Comparing {}: {} equal", request.link.bucket,
                                  base::count_text(totals.equal, "version")));
        CO_TRY_ASSIGN(auto page, co_await session->call<admin::LinkComparison>(
                                     "POST /v1/replication/verify", request));
        totals.add(page);
        request.after = std::move(page.next);
        request.totals = std::move(page.totals);
        const bool goes_on = co_await session->may_go_on();
        if (!goes_on) co_return fail(Code::kClosed, "the comparison was interrupted");
    } while (!request.after.empty());
    co_return totals;
}

StepTask verify_other_site(Session* session, const Problem* problem, admin::NodeStatus here) {
    StepEnd end = unchanged_step(problem->as_next());
    if (!here.site || here.site->role != admin::SiteRole::kFirst) co_return end;
    session->begin_step(Remedy::kVerifySite);
    for (const admin::LinkStatus& link : here.links) {
        if (link.remote != here.site->remote) continue;
        const admin::MendRequest request{.link = {link.bucket, link.remote, link.remote_bucket}};
        CO_TRY_ASSIGN(const admin::LinkTotals totals, co_await compare_link(session, request.link));
        // Sending a version again would replace the tags and locks of a copy that differs.
        if (!totals.can_repair || totals.differences.contains("different")) continue;
        session->begin_step(Remedy::kVerifySite,
                            fmt::format("hamster replication verify {} -mend", link.bucket));
        CO_TRY(co_await session->call<admin::Nothing>("POST /v1/replication/mend", request));
    }
    // Even a comparison that finds nothing is a change: the alarm may end with it.
    end.kind = StepEnd::Kind::kChanged;
    co_return end;
}

StepTask refuse_served_step() {
    co_return fail(Code::kInvalid, "this step needs a node that serves");
}

}  // namespace

StepTask take_served_step(Session* session, const Problem* problem, Remedy remedy) {
    if (!session->found.status) return refuse_served_step();
    const admin::NodeStatus& here = session->found.status->here;
    switch (remedy) {
        case Remedy::kScrub:
            return scrub_disks(session);
        case Remedy::kReplaceDisk:
            return replace_served_disk(session, problem);
        case Remedy::kRestoreHistory:
            return restore_histories(session);
        case Remedy::kDiscardHistory:
            return discard_history(session);
        case Remedy::kReleaseBuckets:
            return release_held_buckets(session, problem, here.held_buckets);
        case Remedy::kConfirmMove:
            return confirm_moved_store(session);
        case Remedy::kAcceptTime:
        case Remedy::kResetDates:
            return confirm_clocks(session, remedy, here.time);
        case Remedy::kPromoteSite:
            return promote_this_site(session, here.site.value_or(admin::SiteStatus()));
        case Remedy::kVerifySite:
            return verify_other_site(session, problem, here);
        case Remedy::kRestoreLostObjects:
            return restore_lost_objects(session);
        case Remedy::kListLostObjects:
            return list_lost_objects(session);
        case Remedy::kRemoveLostDisk:
            return remove_lost_disks(session);
        case Remedy::kRemoveLostNode:
            return problem->is(admin::AlarmId::kNodeDown) ? do_without_nodes(session)
                                                          : remove_lost_nodes(session);
        case Remedy::kAcceptLostObjects:
            return accept_lost_objects(session);
        default:
            return refuse_served_step();
    }
}

}  // namespace hamster::repair
