// Orphans: shards that no row names, left by writes that never committed. Nothing may be removed
// that a command under way could still name, be it on its way to another node that leads. Proof:
// - A shard must have been seen here, without a row, at cluster time s, and again at s + grace.
//   Stamps of new blobs (sealed_ms) are read from cluster time before the shard is durable, hence
//   before it is listed: sealed_ms <= s. That holds for a shard that was pulled here later, too.
// - At s + grace a command is committed, the barrier. What was applied before it is in the view
//   that is taken after it. What comes after it, whenever it was proposed, has its stamp or a later
//   one, and apply refuses new blobs older than kCommitWindowMs.
// - A node's idea of cluster time after a view may be wrong by seconds, and differ from that of the
//   process before it. The grace is longer than the window by an hour.
// No machine's own clock is part of it: one that was years off, and is put right while a body is on
// its way, makes nothing old.
//
// Extra shards: of a live blob, on a disk that is neither the slot's nor a source of it. They go
// after the grace of garbage, which readers with an older view have, by a view that was taken after
// a barrier. The slot may come back to this disk: its walk, and the removal, take turns.
// Before that their blob must be found whole without them (surplus.h), under the same row of the
// partition: so no two disks can each count on the shard of the other. A disk that is leaving keeps
// them, unless it needs the space. Nothing of this asks whether two disks are of one node, and a
// disk that returns has seen nothing yet.
#include "reconcile/orphans.h"

#include <algorithm>
#include <utility>

#include "base/log.h"
#include "base/partitions.h"
#include "base/planted.h"
#include "meta/schema/limits.h"
#include "reconcile/age.h"
#include "reconcile/disks/member_disks.h"
#include "reconcile/surplus.h"
#include "reconcile/time_slice.h"

namespace hamster::reconcile {

using runtime::Task;
using shards::ShardId;

namespace {

// Shards that are remembered, 12 MB or so; others are once there is room.
constexpr std::size_t kMaxUnneeded = 128 * 1024;
constexpr std::size_t kOrphanPage = 128;  // shards for one view and one barrier
constexpr std::size_t kHurriedPage = 512;
// A full disk that has found nothing to remove looks for one part of the time in so many.
constexpr std::uint64_t kFullScanShare = 10;
// A disk that goes out of use must not stand in line behind one that reads for hours.
constexpr std::uint64_t kLookForTurnMs = 100;

}  // namespace

OrphanScan::OrphanScan(const DiskContext* context, runtime::Semaphore* turns, base::Metrics* m)
    : context_(context),
      turns_(turns),
      pacer_(context, Pacer::Work::kRepair, &pass_, m),
      counters_{
          m->counter("hamster_orphans_removed_total", "Shards of uncommitted writes removed"),
          m->counter("hamster_orphans_removed_bytes_total", "Bytes of such shards"),
          m->counter("hamster_extra_shards_removed_total",
                     "Shards removed that other nodes have by now"),
          m->counter("hamster_extra_shards_removed_bytes_total", "Bytes of such shards"),
      } {}

jobs::Spec OrphanScan::job() {
    return {.name = "orphans",
            .every = context_->interval(),
            .first_after = context_->interval(),
            .retry = context_->backoff(),
            .step = [this](jobs::Job* job) { return step(job); }};
}

jobs::Step OrphanScan::step(jobs::Job* job) {
    if (std::exchange(is_asked_, false) || is_due()) {
        pass_.begin(job);
        const runtime::Time begun = context_->now();
        is_making_space_ |= context_->shards->is_full();
        extra_so_far_ = {};
        has_overflown_ = false;
        const auto scanned = co_await scan();
        if (!scanned) co_return context_->wait_or_fail(scanned.error());
        extra_ = extra_so_far_;
        is_making_space_ &= extra_.blobs > 0;
        took_ms_ = context_->ms_since(begun);
        ended_ = context_->now();
    }
    if (extra_.blobs == 0) co_return jobs::Next::idle();
    co_return jobs::Next::waits_for("its next scan, to remove shards that have moved away");
}

// The first shards that go end `is_full()`; the others must follow, or it is full again at once.
bool OrphanScan::is_due() const {
    if (!ended_ || is_making_space_) return true;
    const std::uint64_t rested_ms = context_->ms_since(*ended_);
    if (rested_ms >= context_->options->orphan_scan_interval_ms) return true;
    // One of several disks remembers fewer shards, and makes up for it.
    const bool is_behind = has_overflown_ && context_->has_several_disks();
    return (is_behind || context_->shards->is_full()) && context_->is_spread() &&
           rested_ms >= kFullScanShare * took_ms_;
}

Task<Result<void>> OrphanScan::scan() {
    std::optional<ShardId> after;
    ++scan_;
    while (true) {
        auto next = co_await page(after);
        CO_TRY_ASSIGN(after, next);
        if (!after) break;
        pass_.note_partition(base::partition_of(after->blob));
        const bool go_on = co_await context_->pause_in(&context_->sharing->scan_rest,
                                                       std::max(kPageGapMs, rest_ms_));
        if (!go_on) co_return Result<void>{};
    }
    std::erase_if(unneeded_, [this](const auto& entry) { return entry.second.scan != scan_; });
    co_return Result<void>{};
}

Result<OrphanScan::Fate> OrphanScan::fate_of(const meta::View& view, const ShardId& shard) const {
    if (context_->options->keeps_unknown_shards) return Fate::kStays;
    if (view.rows().is_store_damaged()) return Fate::kStays;  // it may have lost the row
    TRY_ASSIGN(const bool is_needed, context_->needs(view, shard));
    if (is_needed) return Fate::kStays;
    TRY_ASSIGN(const auto blob, view.blob(shard.blob));
    if (blob) return Fate::kExtra;
    TRY_ASSIGN(const bool is_garbage, view.knows_blob(shard.blob));
    return is_garbage ? Fate::kStays : Fate::kOrphan;
}

// Notes a shard that is not needed; true when it has not been for the grace.
bool OrphanScan::note_unneeded(const ShardId& shard, Fate fate, std::uint64_t now_ms) {
    const Options& options = *context_->options;
    const std::uint64_t orphan_grace_ms = base::planted(base::Bug::kOrphanInFlight) ? 0
                                          : options.orphan_grace_ms == 0 ? meta::kOrphanGraceMs
                                                                         : options.orphan_grace_ms;
    const std::uint64_t grace_ms = fate == Fate::kOrphan ? orphan_grace_ms : options.gc_grace_ms;
    auto found = unneeded_.find(shard);
    if (found == unneeded_.end()) {
        if (unneeded_.size() >= context_->share_of(kMaxUnneeded)) {
            has_overflown_ |= fate == Fate::kExtra;
            return false;
        }
        found = unneeded_.emplace(shard, Unneeded{fate, now_ms, scan_}).first;
    }
    if (found->second.fate != fate) found->second = {fate, now_ms, scan_};
    found->second.scan = scan_;
    return is_older(now_ms, found->second.since_ms, grace_ms);
}

Task<Result<std::optional<ShardId>>> OrphanScan::page(std::optional<ShardId> after) {
    // Somebody may be waiting for the space.
    const bool hurries = std::exchange(has_met_extra_, false) || context_->shards->is_full();
    const std::size_t limit = hurries ? kHurriedPage : kOrphanPage;
    auto paged = co_await context_->shards->page(after, limit);
    CO_TRY_ASSIGN(const auto listed, paged);
    const std::optional<ShardId> next =
        listed.size() < limit ? std::nullopt : std::optional(listed.back().id);
    auto viewed = co_await context_->metadata->view();
    CO_TRY_ASSIGN(const meta::View view, viewed);
    auto looked = co_await suspects_of(&view, &listed, hurries);
    CO_TRY_ASSIGN(auto suspects, looked);
    auto checked = co_await hold_back_needed(view, &suspects);
    CO_TRY(checked);
    if (suspects.empty()) co_return next;
    // The barrier of the proof above; it changes nothing.
    proto::Command barrier;
    barrier.mutable_drop_garbage();
    auto passed = co_await context_->metadata->propose(std::move(barrier));
    CO_TRY(passed);
    co_await turns_->acquire(1);
    auto removed = co_await remove_unneeded(std::move(suspects));
    turns_->release(1);
    CO_TRY(removed);
    pass_.note_work();
    co_return next;
}

// Those that have not been needed for long enough.
Task<Result<std::vector<shards::ShardInfo>>> OrphanScan::suspects_of(
    const meta::View* view, const std::vector<shards::ShardInfo>* listed, bool hurries) {
    const std::uint64_t now_ms = context_->metadata->stamp_now();
    CO_TRY_ASSIGN(const bool keeps, keeps_extra(*view));
    std::vector<shards::ShardInfo> suspects;
    TimeSlice time_slice(context_);
    for (const shards::ShardInfo& shard : *listed) {
        if (time_slice.is_over())
            co_await time_slice.renew_after(hurries ? kPageGapMs : time_slice.rest_ms());
        CO_TRY_ASSIGN(const Fate fate, fate_of(*view, shard.id));
        if (fate == Fate::kExtra && keeps) continue;
        has_met_extra_ |= fate == Fate::kExtra;
        if (fate == Fate::kExtra) extra_so_far_ += {1, shard.bytes};
        if (fate != Fate::kStays && note_unneeded(shard.id, fate, now_ms)) {
            suspects.push_back(shard);
        }
    }
    rest_ms_ = hurries ? 0 : time_slice.rest_ms();
    co_return suspects;
}

Result<bool> OrphanScan::keeps_extra(const meta::View& view) const {
    if (is_making_space_ || base::planted(base::Bug::kLastShardRemoved)) return false;
    TRY_ASSIGN(const MemberDisk disk, MemberDisks(context_, &view).of(context_->disk->id));
    // One that the rows do not list may be from after a backup that was recovered.
    return disk.is_leaving || (!disk.is_member && context_->has_several_disks());
}

// Takes the extra shards out of `suspects` that cannot go now.
Task<Result<void>> OrphanScan::hold_back_needed(meta::View view,
                                                std::vector<shards::ShardInfo>* suspects) {
    const auto is_extra = [this](const shards::ShardInfo& shard) {
        return unneeded_.at(shard.id).fate == Fate::kExtra;
    };
    std::erase_if(*suspects, [&](const shards::ShardInfo& shard) {
        return is_extra(shard) && context_->is_read(shard.id.blob);
    });
    std::vector<ShardId> extra;
    for (const shards::ShardInfo& shard : *suspects) {
        if (!is_extra(shard)) continue;
        CO_TRY_ASSIGN(const auto places, view.places(base::partition_of(shard.id.blob)));
        unneeded_.at(shard.id).whole_under = places.version;
        extra.push_back(shard.id);
    }
    if (extra.empty()) co_return Result<void>{};
    const Wholeness wanted = is_making_space_ ? Wholeness::kReadable : Wholeness::kAllSlots;
    while (!context_->sharing->twin_reading.try_acquire(1)) {
        pass_.note_wait("another disk of this node");
        const bool goes_on = co_await context_->pause(kLookForTurnMs);
        pass_.note_wait("");
        if (!goes_on) co_return fail(Code::kUnavailable, "the scan ends");
    }
    const auto can_go =
        co_await dispensable_of(context_, &pacer_, std::move(view), std::move(extra), wanted);
    context_->sharing->twin_reading.release(1);
    CO_TRY(can_go);
    std::erase_if(*suspects, [&](const shards::ShardInfo& shard) {
        if (!is_extra(shard) || can_go->contains(shard.id)) return false;
        --extra_so_far_.blobs;
        extra_so_far_.bytes -= shard.bytes;
        // It may stay for long, and must leave room for those that can go.
        if (unneeded_.size() > context_->share_of(kMaxUnneeded) / 2) unneeded_.erase(shard.id);
        return true;
    });
    co_return Result<void>{};
}

// After the barrier, in turn.
Task<Result<void>> OrphanScan::remove_unneeded(std::vector<shards::ShardInfo> suspects) {
    auto viewed = co_await context_->metadata->view();
    CO_TRY_ASSIGN(const meta::View view, viewed);
    CO_TRY_ASSIGN(std::vector<ShardId> ids, still_unneeded(view, suspects));
    auto removed = co_await context_->shards->remove(std::move(ids));
    co_return removed;
}

Result<std::vector<ShardId>> OrphanScan::still_unneeded(
    const meta::View& view, const std::vector<shards::ShardInfo>& suspects) {
    std::vector<ShardId> ids;
    std::uint64_t orphans = 0;
    std::uint64_t extra = 0;
    for (const shards::ShardInfo& shard : suspects) {
        const Fate noted = unneeded_.at(shard.id).fate;
        TRY_ASSIGN(const Fate fate, fate_of(view, shard.id));
        const bool is_planted = base::planted(base::Bug::kOrphanInFlight);
        if (fate != noted && !is_planted) continue;
        if (fate == Fate::kExtra) {
            TRY_ASSIGN(const auto places, view.places(base::partition_of(shard.id.blob)));
            const bool is_whole = places.version == unneeded_.at(shard.id).whole_under;
            if (!is_whole || context_->is_read(shard.id.blob)) continue;
        }
        ids.push_back(shard.id);
        const bool is_orphan = noted == Fate::kOrphan;
        (is_orphan ? counters_.orphans : counters_.extra).add();
        (is_orphan ? counters_.orphan_bytes : counters_.extra_bytes).add(shard.bytes);
        ++(is_orphan ? orphans : extra);
        if (is_orphan) continue;
        --extra_so_far_.blobs;
        extra_so_far_.bytes -= shard.bytes;
    }
    if (orphans > 0) LOG_INFO("objects", "removed {} orphaned shards", orphans);
    if (extra > 0) LOG_INFO("objects", "removed {} shards that lie elsewhere by now", extra);
    return ids;
}

}  // namespace hamster::reconcile
