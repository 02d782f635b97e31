// The part of Walker that deals with single shards: the urgent ones, and restoring one shard and
// reporting it to the metadata.
#include <algorithm>
#include <utility>

#include "base/assert.h"
#include "base/log.h"
#include "objects/shard_search.h"
#include "reconcile/walker.h"

namespace hamster::reconcile {

using runtime::Task;
using shards::ShardId;

namespace {

constexpr std::size_t kSuspectsAtOnce = 16;
// Bytes of the shards of a batch that are restored at once; a large one counts for a quarter. More
// of them would only make the disks seek, and their queues long.
constexpr std::uint64_t kBytesInWork = 4ULL << 20;
constexpr std::size_t kDegradedPage = 256;  // rows
constexpr std::size_t kPagesAtRisk = 512;   // looked through in a round
constexpr std::size_t kPagesOfOthers = 16;
constexpr std::size_t kMaxBeyondRepair = 64 * 1024;
constexpr std::size_t kRecheckedAtOnce = 256;
// The jobs of these names show how shards get on, and stall if they do not.
constexpr const char* kRestoring = "repair and moves";

// For a shard that its places could not restore, with `failure`. It is beyond repair only if all
// members have answered.
Task<Result<void>> restore_from_anywhere(const ReconcileContext* context, Repairer* repairer,
                                         objects::PullOrder wanted, Repairer::Pace pace,
                                         Error failure) {
    objects::BlobPlace& blob = wanted.blob;
    const auto found = co_await context->data_path->search().find(blob.blob, blob.shape.width());
    const std::size_t tried = blob.shards.size();
    for (const objects::BlobPlace::Shard& shard : found.shards) {
        const bool is_own = shard.slot == wanted.slot && context->is_self(shard.node);
        if (!is_own && std::ranges::count(blob.shards, shard) == 0) blob.shards.push_back(shard);
    }
    if (blob.shards.size() > tried) {
        auto restored = co_await repairer->restore(std::move(blob), wanted.slot, pace);
        if (restored) co_return restored;
        failure = std::move(restored).error();
    }
    if (failure.code == Code::kCorrupt && found.unknown) co_return std::unexpected(*found.unknown);
    co_return std::unexpected(std::move(failure));
}

// Begins the task when there is room for so many bytes.
template <class T>
Task<T> within(runtime::Semaphore* room, std::size_t bytes, Task<T> task) {
    co_await room->acquire(bytes);
    T result = co_await std::move(task);
    room->release(bytes);
    co_return result;
}

// One shard less, and it could not be read.
bool can_lose_no_shard(const ReconcileContext& context, const proto::Blob& blob,
                       const meta::PartitionPlaces& places) {
    std::uint32_t away = 0;
    for (std::size_t i = 0; i < std::min<std::size_t>(meta::width_of(blob), places.nodes.size());
         ++i) {
        const base::Slot slot{static_cast<std::uint8_t>(i)};
        away += meta::is_missing(blob, slot) || !context.is_up(places.nodes[i]) ? 1 : 0;
    }
    return away >= blob.m();
}

}  // namespace

// Not of a blob that was given up: nodes that ask each other for its shards would never stop.
void Walker::note_suspect(const ShardId& shard) {
    const auto blob = context_->metadata->here().blob(shard.blob);
    if (blob && *blob && meta::is_accepted_as_lost(**blob)) return;
    const auto found = context_->shards->find(shard);
    suspects_.note(shard, found && *found ? (*found)->bytes : 0);
}

objects::Holding Walker::holding_of(const ShardId& shard, objects::Holding found) const {
    if (beyond_repair_.contains(shard)) return objects::Holding::kBeyondRepair;
    return found == objects::Holding::kWhole && suspects_.has(shard) ? objects::Holding::kDamaged
                                                                     : found;
}

Task<void> Walker::urgent(Round* round) {
    co_await pressing(round);
    const auto filled = co_await fill_degraded(Which::kOthers, round);
    if (!filled) round->pass.note_error(filled.error());
    co_await forget_deleted(round->worker);
}

Task<void> Walker::pressing(Round* round) {
    if (!one_pressing_.try_acquire(1)) {
        round->worker->wait_for(kRestoring);
        co_await one_pressing_.acquire(1);
        round->worker->wait_for("");
    }
    const auto looked = co_await look_into_suspects(round);
    if (!looked) round->pass.note_error(looked.error());
    const auto filled = co_await fill_degraded(Which::kAtRisk, round);
    if (!filled) round->pass.note_error(filled.error());
    one_pressing_.release(1);
}

// An alarm ends soon after what it is about: some of the shards beyond repair each time, in turn.
Task<void> Walker::forget_deleted(jobs::Job* worker) {
    std::erase_if(marks_, [this](const auto& one) { return !beyond_repair_.contains(one.first); });
    if (beyond_repair_.empty()) co_return;
    Jobs hopeless;
    co_await turns_->acquire(1);
    auto viewed = co_await context_->metadata->view();
    for (std::size_t i = 0; viewed && i < kRecheckedAtOnce && !beyond_repair_.empty(); ++i) {
        auto next = rechecked_ ? beyond_repair_.upper_bound(*rechecked_) : beyond_repair_.begin();
        if (next == beyond_repair_.end()) {
            rechecked_.reset();
            break;
        }
        rechecked_ = *next;
        const auto job = job_for(*viewed, *next);
        if (!job) continue;
        if (const std::optional<Job>& due = *job; due && !due->is_given_up) {
            hopeless.push_back(*due);
        } else {
            beyond_repair_.erase(next);
        }
    }
    turns_->release(1);
    beyond_gauge_.set(static_cast<std::int64_t>(beyond_repair_.size()));
    co_await retry_if_changed(std::move(hopeless), worker);
}

// Shards turn up, as when a node gets its files back. To ask for them costs little, while another
// try reads all that is left.
Task<void> Walker::retry_if_changed(Jobs hopeless, jobs::Job* worker) {
    if (hopeless.empty() || !context_->is_shared()) co_return;
    std::vector<Task<objects::ShardSearch::Found>> searches;
    searches.reserve(hopeless.size());
    for (const Job& job : hopeless) {
        searches.push_back(
            context_->data_path->search().find(job.blob.blob, job.blob.shape.width()));
    }
    const auto found = co_await runtime::when_all(std::move(searches));
    Round round(context_, worker);  // its failures were told of before
    for (std::size_t i = 0; i < hopeless.size(); ++i) {
        const bool is_same =
            std::exchange(marks_[hopeless[i].shard()], found[i].mark) == found[i].mark;
        if (!is_same) (void)co_await restore(&hopeless[i], &round);
    }
}

// Some pages of rows; the next round goes on. What is at risk is looked for in many more. A page
// of which all could be restored does not count: work does not wait for another round.
Task<Result<void>> Walker::fill_degraded(Which which, Round* round) {
    const bool is_at_risk = which == Which::kAtRisk;
    Search& search = is_at_risk ? at_risk_ : others_;
    const std::size_t pages = is_at_risk ? kPagesAtRisk : kPagesOfOthers;
    for (std::size_t counted = 0; counted < pages;) {
        auto found = co_await look_for_degraded(which, search.after);
        CO_TRY(found);
        const bool has_jobs = !found->jobs.empty();
        const Jobs failed = co_await run(std::move(found->jobs), round);
        counted += has_jobs && failed.empty() ? 0 : 1;
        round->pass.note_look();
        search.has_failed |= !failed.empty();
        search.seen += found->rows;
        search.after = found->last;
        if (!found->last) {
            if (is_at_risk) degraded_ = search.seen;
            search.seen = 0;
            search.had_failed = std::exchange(search.has_failed, false);
            break;
        }
        const bool go_on = co_await context_->pause(kPageGapMs);
        if (!go_on) break;
    }
    co_return Result<void>{};
}

Task<Result<Walker::Degraded>> Walker::look_for_degraded(Which which,
                                                         std::optional<base::BlobId> after) {
    co_await turns_->acquire(1);
    auto viewed = co_await context_->metadata->view();
    Result<Degraded> found =
        viewed ? degraded_of(*viewed, which, after) : std::unexpected(viewed.error());
    turns_->release(1);
    co_return found;
}

Result<Walker::Degraded> Walker::degraded_of(const meta::View& view, Which which,
                                             std::optional<base::BlobId> after) const {
    TRY_ASSIGN(const auto blobs, view.degraded(after, kDegradedPage));
    Degraded found;
    found.rows = blobs.size();
    if (blobs.size() == kDegradedPage) found.last = blobs.back().id;
    TRY_ASSIGN(found.jobs, fillings_of(view, blobs, which));
    return found;
}

Result<Walker::Jobs> Walker::fillings_of(const meta::View& view,
                                         std::span<const meta::BlobEntry> blobs,
                                         Which which) const {
    Jobs jobs;
    for (const meta::BlobEntry& entry : blobs) {
        TRY_ASSIGN(const auto places, view.places(base::partition_of(entry.id)));
        if (can_lose_no_shard(*context_, entry.blob, places) != (which == Which::kAtRisk)) continue;
        Common common{&view};
        auto read = job_of(&common, entry, places);
        if (!read && read.error().code == Code::kCorrupt) continue;  // a row that cannot be right
        TRY_ASSIGN(std::optional<Job> job, std::move(read));
        if (!job || !job->is_to_fill) continue;
        job->pace = Repairer::Pace::kLeftOut;
        jobs.push_back(std::move(*job));
    }
    return jobs;
}

Task<Result<void>> Walker::look_into_suspects(Round* round) {
    std::optional<ShardId> after;
    while (!context_->is_stopping()) {
        auto viewed = co_await context_->metadata->view();
        CO_TRY_ASSIGN(const meta::View now_view, viewed);
        Jobs jobs;
        while (jobs.size() < kSuspectsAtOnce) {
            const auto shard = suspects_.next(after);
            if (!shard) break;
            after = shard;
            CO_TRY_ASSIGN(std::optional<Job> job, job_for(now_view, *shard));
            if (job && !job->is_to_fill) {
                job->pace = Repairer::Pace::kDamaged;
                jobs.push_back(std::move(*job));
            } else {
                suspects_.erase(*shard);
            }
        }
        if (jobs.empty()) co_return Result<void>{};
        std::vector<Task<bool>> tasks;
        tasks.reserve(jobs.size());
        for (const Job& job : jobs) tasks.push_back(examine(&job, round));
        (void)co_await runtime::when_all(std::move(tasks));
    }
    co_return Result<void>{};
}

Result<std::optional<Walker::Job>> Walker::job_for(const meta::View& view,
                                                   const ShardId& shard) const {
    TRY_ASSIGN(auto blob, view.blob(shard.blob));
    if (!blob) return std::nullopt;
    TRY_ASSIGN(const auto places, view.places(base::partition_of(shard.blob)));
    const objects::Options& options = context_->node->options;
    TRY_ASSIGN(const proto::Layout layout, view.layout());
    const auto expected =
        layout.version() > 0
            ? expected_shard(*blob, places, options.self, options.founder)
            : expected_shard_before_layout(*blob, places, options.self, options.founder);
    if (!expected || expected->slot != shard.slot) return std::nullopt;
    Job job;
    TRY_ASSIGN(job.blob, place_of(shard.blob, *blob, places, options.founder));
    Common common{&view};
    TRY(common.forget_strangers(*context_, &job.blob));
    job.slot = shard.slot;
    job.version = places.version;
    job.is_to_fill = expected->is_to_fill;
    job.is_moving = expected->is_moving;
    if (meta::is_accepted_as_lost(*blob)) {
        TRY(look_everywhere(view, &job));
    }
    return job;
}

// The shards of a blob that was given up stay where they are when its slots move on, so any member
// may have one. Nobody waits for a node that is down and is being replaced.
Result<void> Walker::look_everywhere(const meta::View& view, Job* job) const {
    job->is_given_up = true;
    std::vector<objects::BlobPlace::Shard>& places = job->blob.shards;
    TRY_ASSIGN(const auto members, view.nodes());
    for (const proto::Node& member : members) {
        const auto replaced = base::NodeId::from_bytes(member.replaces());
        if (replaced && !context_->is_up(*replaced)) {
            std::erase_if(places, [&](const auto& place) { return place.node == *replaced; });
        }
        const auto node = base::NodeId::from_bytes(member.node_id());
        if (!node || !context_->is_up(*node)) continue;
        for (std::uint32_t i = 0; i < job->blob.shape.width(); ++i) {
            const base::Slot slot{static_cast<std::uint8_t>(i)};
            const auto is_it = [&](const auto& place) {
                return place.slot == slot && place.node == *node;
            };
            if (std::ranges::none_of(places, is_it)) places.push_back({slot, *node});
        }
    }
    return {};
}

// Who is no member never comes back: what only such nodes had is lost, and is to be called so.
Result<void> Walker::Common::forget_strangers(const ReconcileContext& context,
                                              objects::BlobPlace* blob) {
    std::vector<objects::BlobPlace::Shard> there;
    for (const objects::BlobPlace::Shard& shard : blob->shards) {
        bool is_there = context.is_self(shard.node) || members.contains(shard.node);
        if (!is_there) {
            TRY_ASSIGN(const auto row, view->node(shard.node));
            is_there = row.has_value();
            if (is_there) members.insert(shard.node);
        }
        if (is_there) there.push_back(shard);
    }
    blob->shards = std::move(there);
    return {};
}

// True: the shard is in order. What could not be decided stays a suspect.
Task<bool> Walker::examine(const Job* job, Round* round) {
    const Result<bool> is_present = repairer_->is_present(job->shard(), job->blob.shape);
    const bool is_known = job->is_given_up || beyond_repair_.contains(job->shard());
    const bool is_lost = is_present && !*is_present && !job->is_moving && !is_known;
    if (is_lost) {
        lost_.add();
        wants_survey_ = true;  // there may be more
    }
    const Restored restored = co_await restore(job, round);
    const bool is_open = restored == Restored::kNotYet && !beyond_repair_.contains(job->shard());
    if (!is_open) suspects_.erase(job->shard());
    co_return restored == Restored::kWhole;
}

Task<Walker::Jobs> Walker::run(Jobs jobs, Round* round) {
    Jobs failed;
    runtime::Semaphore room(kBytesInWork);
    for (std::size_t at = 0; at < jobs.size(); at += kBatch) {
        const std::size_t end = std::min(jobs.size(), at + kBatch);
        std::vector<Task<Restored>> tasks;
        tasks.reserve(end - at);
        for (std::size_t i = at; i < end; ++i) {
            const std::size_t bytes = std::min(jobs[i].blob.shape.shard_bytes(), kBytesInWork / 4);
            tasks.push_back(within(&room, bytes, restore(&jobs[i], round)));
        }
        const auto done = co_await runtime::when_all(std::move(tasks));
        std::vector<const Job*> to_fill;
        for (std::size_t i = at; i < end; ++i) {
            const Restored restored = done[i - at];
            if (restored == Restored::kWhole && jobs[i].is_to_fill) to_fill.push_back(&jobs[i]);
            if (restored == Restored::kNotYet) failed.push_back(std::move(jobs[i]));
        }
        co_await fill(std::move(to_fill), &round->pass);
    }
    co_return failed;
}

// One text for all failures of a kind: each new one is a line of the log.
void Walker::Activity::hinder(const Error& error, runtime::Time now) {
    if (!hindrance || hindrance->code != error.code) hindrance = error;
    hindered_at = now;
}

Task<Walker::Restored> Walker::restore(const Job* job, Round* round) {
    Activity& activity = job->is_moving ? moves_ : repair_;
    if (job->is_waiting) {
        ++round->waiting;
        activity.hinder({Code::kPrecondition, ""}, context_->now());
    }
    if (job->is_waiting || context_->is_stopping()) co_return Restored::kNotYet;
    ++activity.in_work;
    ++round->in_work;
    round->worker->wait_for(kRestoring);
    const auto restored = co_await try_to_restore(job);
    if (!restored) {
        note_failure(*job, restored.error(), round);
        activity.hinder(restored.error(), context_->now());
    } else if (*restored == Restored::kWhole) {
        activity.done_bytes += job->blob.shape.shard_bytes();
        activity.hindrance.reset();
        round->pass.note_work();
    }
    --activity.in_work;
    round->worker->wait_for(--round->in_work > 0 ? kRestoring : "");
    co_return restored.value_or(Restored::kNotYet);
}

// What the metadata or the walk does not trust may be in order all the same: then it is enough that
// all of it verifies.
Task<Result<Walker::Restored>> Walker::try_to_restore(const Job* job) {
    const Repairer::Pace pace = job->pace;
    const bool is_whole = co_await repairer_->is_whole(job->shard(), job->blob.shape, pace);
    Result<void> restored;
    if (!is_whole) restored = co_await repairer_->restore(job->blob, job->slot, pace);
    const bool lacks_shards = !restored && (restored.error().code == Code::kCorrupt ||
                                            restored.error().code == Code::kUnavailable);
    // A node that is left alone may have the shard of another slot.
    const bool may_lie_elsewhere = context_->is_shared() || job->blob.shape.width() > 1;
    if (lacks_shards && !job->is_given_up && may_lie_elsewhere) {
        objects::PullOrder wanted{job->blob, job->slot};
        restored = co_await restore_from_anywhere(context_, repairer_, std::move(wanted), pace,
                                                  restored.error());
    }
    if (!restored) {
        bool is_expected = true;
        if (restored.error().code == Code::kCorrupt) {
            is_expected = co_await is_still_expected(job->shard());
        }
        if (!is_expected) co_return Restored::kNotWanted;
        co_return std::unexpected(std::move(restored).error());
    }
    if (beyond_repair_.erase(job->shard()) > 0) {
        beyond_gauge_.set(static_cast<std::int64_t>(beyond_repair_.size()));
    }
    co_return Restored::kWhole;
}

// Blobs are deleted, given up, and move away, while a page of jobs is worked through. Unknown:
// still expected.
Task<bool> Walker::is_still_expected(ShardId shard) {
    auto viewed = co_await context_->metadata->view();
    if (!viewed) co_return true;
    const auto job = job_for(*viewed, shard);
    co_return !job || (*job && !(*job)->is_given_up);
}

void Walker::note_failure(const Job& job, const Error& error, Round* round) {
    ++round->failed;
    if (!round->first) {
        round->first = Error{error.code, fmt::format("blob {} slot {}: {}", job.blob.blob.hex(),
                                                     job.slot.value, error.context)};
    }
    if (error.code != Code::kCorrupt || beyond_repair_.size() >= kMaxBeyondRepair) return;
    if (!beyond_repair_.insert(job.shard()).second) return;
    beyond_gauge_.set(static_cast<std::int64_t>(beyond_repair_.size()));
    LOG_ERROR("objects", "blob {} slot {} cannot be repaired: {}", job.blob.blob.hex(),
              job.slot.value, error.context);
}

Task<void> Walker::fill(std::vector<const Job*> jobs, Pass* pass) {
    if (jobs.empty()) co_return;
    proto::Command command;
    for (const Job* job : jobs) {
        auto* filled = command.mutable_fill_slots()->add_filled();
        filled->set_blob_id(std::string(job->blob.blob.view()));
        filled->set_slot(job->slot.value);
        filled->set_node(std::string(context_->node->options.self.view()));
        filled->set_version(job->version);
    }
    const auto told = co_await context_->commit(std::move(command));
    if (!told) pass->note_error(fail(told.error(), "filling slots").error());
}

// Those that were deleted, given up or moved away are no alarm any more. `again`: the others get
// another try.
void Walker::recheck_beyond_repair(const meta::View& view, bool again) {
    std::erase_if(beyond_repair_, [&](const ShardId& shard) {
        const auto job = job_for(view, shard);
        if (again && job && *job && !(*job)->is_to_fill) note_suspect(shard);
        return job && (!*job || (*job)->is_given_up);
    });
    beyond_gauge_.set(static_cast<std::int64_t>(beyond_repair_.size()));
}

}  // namespace hamster::reconcile
