#include "repair/session.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "admin/ops/disks/disks.h"
#include "base/units.h"

namespace hamster::repair {

using runtime::Task;

namespace {

// A node that ends each time after it has started is not started for ever.
constexpr int kMostStartsWithoutStep = 3;

// A node that somebody else starts locks its disks before it answers on its control socket.
constexpr runtime::Micros kLongestSilentStart = std::chrono::seconds(30);

// Whether a start was refused because another process has the disks, or has just begun to answer.
bool may_be_starting(const Error& refusal) {
    return refusal.reason == Reason::kNone &&
           (refusal.code == Code::kConflict || refusal.code == Code::kUnsupported);
}

std::string loss_text(const Cost& cost) {
    const std::string count = cost.objects ? base::count_text(*cost.objects, "version") : "";
    switch (cost.loss) {
        case base::Loss::kNone:
            return "";
        case base::Loss::kLaterChanges:
            return fmt::format(
                "{} can be lost; how many objects is not known. Keys that were revoked since then "
                "work again, and newer locks are gone.",
                cost.since.empty() ? "The latest changes" : "All changes after " + cost.since);
        case base::Loss::kMissingShards:
            if (cost.objects) return fmt::format("This gives up {} that cannot be read.", count);
            return "Objects that other disks cannot rebuild are lost; how many objects is not "
                   "known.";
        case base::Loss::kUnknownShards:
            return fmt::format(
                "This deletes {} of shards for good. Their objects cannot come back then, even "
                "with newer metadata.",
                base::bytes_text(cost.bytes.value_or(0)));
        case base::Loss::kSecondHistory:
            if (cost.objects) return fmt::format("This gives up {} that only it has.", count);
            return "What only it has is lost; how many objects is not known.";
    }
    std::unreachable();
}

}  // namespace

Task<Result<void>> Session::look() {
    found = Findings();
    dialog.forget_unanswered();
    CO_TRY(co_await observe_or_start());
    if (found.process.state == NodeProcess::State::kServing) {
        co_await read_status();
    } else if (found.is_waiting() && found.process.reason == Reason::kNone) {
        found.not_known = found.process.text.empty() ? "the node is starting" : found.process.text;
    } else {
        co_await examine_disks();
    }
    for (const Problem& problem : found.problems) first_seen_.emplace(problem.id(), now);
    if (backlogs_.insert(found.backlog()).second) progressed_at_ = now;
    co_return Result<void>{};
}

// If the node stays stopped, `found.process` gets the reason and the text of the refusal.
Task<Result<void>> Session::observe_or_start() {
    const runtime::Micros began = now;
    while (true) {
        CO_TRY_ASSIGN(found.process, co_await environment->observe());
        if (!found.is_stopped() || mode == Mode::kDryRun) co_return Result<void>{};
        if (starts_since_step_ == kMostStartsWithoutStep) {
            found.process.reason = Reason::kNone;
            found.process.text = "The node starts, but ends again each time. Its log says why";
            co_return Result<void>{};
        }
        tell(Notice::Kind::kProgress, "Starting the node");
        const Result<void> started = co_await environment->start(false);
        if (!started && may_be_starting(started.error()) && now - began < kLongestSilentStart) {
            CO_TRY(co_await await_other_process());
            if (!is_interrupted) continue;
        }
        if (!started) {
            found.process.reason = started.error().reason;
            found.process.text = started.error().context;
            co_return Result<void>{};
        }
        has_started_node = true;
        ++starts_since_step_;
        changed_at_ = now;
        progressed_at_ = now;
        examined_.reset();
    }
}

// It only looks, because another start could take a lock that the process is about to need.
Task<Result<void>> Session::await_other_process() {
    for (const runtime::Micros began = now; now - began < kSettlingTime;) {
        tell(Notice::Kind::kProgress, "Waiting for another hamster process, which may be the node");
        const bool goes_on = co_await wait(kLookInterval);
        if (!goes_on) break;
        CO_TRY_ASSIGN(const NodeProcess process, co_await environment->observe());
        if (process.state == NodeProcess::State::kStopped) continue;
        changed_at_ = now;
        progressed_at_ = now;
        break;
    }
    co_return Result<void>{};
}

Task<void> Session::read_status() {
    examined_.reset();
    auto status = co_await call<admin::Status>("GET /v1/status");
    if (!status) {
        found.not_known = status.error().context;
        co_return;
    }
    found.set_status(std::move(*status));
    last_served_ = found;
    const auto is_about_disk = [this](const Problem& problem) {
        return problem.planned.alarm.subject.starts_with(found.node() + "/");
    };
    if (std::ranges::none_of(found.problems, is_about_disk)) co_return;
    // The status has only what the leader has heard of the disks, if there is a leader.
    auto list = co_await call<admin::DiskList>("POST /v1/disks");
    if (!list) {
        // Without the list, a read-only disk could be taken for a lost one.
        found.not_known = list.error().context;
        found.problems.clear();
        co_return;
    }
    for (admin::NodeDisks& one : list->nodes) {
        if (one.node == found.node()) found.set_own_disks(std::move(one.disks));
    }
}

Task<void> Session::examine_disks() {
    if (!examined_) {
        const OfflineStep only_open;
        auto report = co_await environment->run_offline(only_open);
        if (report) examined_ = std::move(*report);
    }
    found.offline = examined_.value_or(OfflineReport());
    if (!found.is_stopped() || mode != Mode::kDryRun) {
        found.set_obstacle(found.process.reason, found.process.text);
    } else if (!found.offline.obstacle_text.empty()) {
        found.set_obstacle(admin::reason_named(found.offline.obstacle),
                           found.offline.obstacle_text);
    } else {
        std::vector<DiskName> unusable = found.disks_down();
        for (DiskName& disk : found.read_only_disks()) unusable.push_back(std::move(disk));
        found.not_known =
            fmt::format("the node does not run, {}and only a start can tell what else is wrong",
                        unusable.empty() ? "" : disks_text(unusable) + " cannot be used, ");
    }
}

Task<Result<void>> Session::stop_node() {
    starts_since_step_ = 0;
    return environment->stop();
}

Task<bool> Session::wait(runtime::Micros time) {
    if (is_interrupted) co_return false;
    const bool goes_on = co_await environment->wait(time);
    is_interrupted = !goes_on;
    now += time;
    co_return goes_on;
}

Task<Result<boost::json::value>> Session::call_json(std::string route, boost::json::value request) {
    std::string body = route.starts_with("GET ") ? "" : boost::json::serialize(request);
    CO_TRY_ASSIGN(const std::string text, co_await environment->call(route, std::move(body)));
    boost::system::error_code error;
    boost::json::value json = boost::json::parse(text, error);
    if (error) co_return fail(Code::kCorrupt, "the node's answer to " + route + " is no JSON");
    co_return json;
}

void Session::tell(Notice::Kind kind, std::string text) const {
    environment->tell({kind, std::move(text)});
}

void Session::begin_step(base::Remedy remedy, std::string command, Cost cost) {
    if (command.empty()) command = admin::command_of(remedy);
    tell(Notice::Kind::kStep, command);
    steps.push_back({remedy, std::move(command), std::move(cost)});
}

void Session::note_change() {
    changed_at_ = now;
    progressed_at_ = now;
    starts_since_step_ = 0;
    examined_.reset();
    unreadable.reset();
    backlogs_.clear();
    for (auto& [what, tried] : attempts_) tried.is_set_aside = false;
}

Task<bool> Session::accepts_loss(base::Remedy remedy, Cost cost, std::string facts) {
    Question question{.topic = Topic::kAcceptLoss, .remedy = remedy, .cost = std::move(cost)};
    const Findings& seen = last_served_ ? *last_served_ : found;
    AtStake stake{.since = question.cost.since};
    if (question.cost.loss == base::Loss::kUnknownShards && seen.status)
        stake.since = seen.status->here.recovered_to.value_or("");
    if (remedy == base::Remedy::kAcceptLostObjects && unreadable) {
        stake.since = unreadable->oldest_lost;
        for (const auto& [bucket, count] : unreadable->lost_by_bucket)
            stake.buckets.push_back(bucket);
    }
    question.facts =
        fmt::format("{}\n{}\n{}", seen.other_copies_text(stake), facts, loss_text(question.cost));
    co_return co_await dialog.confirm(std::move(question));
}

bool Session::has_lasted(const Problem& problem, runtime::Micros time) const {
    const runtime::Micros since =
        std::max(first_seen_.at(problem.id()), changed_at_.value_or(runtime::Micros()));
    return found.is_stopped() || now - since >= time;
}

bool Session::has_settled(const Problem& problem) const {
    // A member that waits takes the metadata of the others by itself, if they have a leader.
    if (found.is_waiting()) return has_lasted(problem, kPatience);
    const bool was_there = !changed_at_ && first_seen_.at(problem.id()) == runtime::Micros();
    return was_there || has_lasted(problem, kSettlingTime);
}

Attempts& Session::attempts(const Problem& problem, base::Remedy remedy) {
    return attempts_[{remedy, problem.planned.node.empty() ? "" : problem.planned.alarm.subject}];
}

}  // namespace hamster::repair
