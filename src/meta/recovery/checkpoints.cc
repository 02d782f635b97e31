#include "meta/recovery/checkpoints.h"

#include <algorithm>
#include <utility>

#include "base/assert.h"
#include "base/encoding.h"
#include "base/log.h"

namespace hamster::meta {

using runtime::Task;

namespace {

constexpr std::string_view kCheckpointSuffix = ".checkpoint";
constexpr std::string_view kUnfinishedCheckpoint = "/unfinished";
constexpr std::size_t kCheckpointsKept = 2;
// Each start reads it: some seconds.
constexpr std::uint64_t kMostLogBetween = 1ULL << 30;
constexpr runtime::Micros kTryCheckpointAgain = std::chrono::minutes(10);
constexpr runtime::Micros kTryVitalCheckpointAgain = std::chrono::seconds(30);
constexpr int kCheckpointRest = 3;  // a quarter of one disk's and one thread's time at most

std::string checkpoint_name(base::LogIndex index) {
    return fmt::format("{:020}{}", index.value, kCheckpointSuffix);
}

Task<void> remove_checkpoint(runtime::Disk* disk, std::string path) {
    auto removed = co_await disk->remove(path);
    if (!removed) LOG_WARN("meta", "an old checkpoint stays: {}", removed.error().context);
}

}  // namespace

Task<bool> goes_on_from(raft::Log* log, raft::Tail at) {
    if (at.index.value + 1 < log->first_index().value || at.index > log->last_index()) {
        co_return false;
    }
    auto follows = co_await log->check_follows(at.index, at.chain);
    co_return follows.has_value();
}

Task<Result<std::vector<Checkpoint>>> list_checkpoints(runtime::Disk* disk, std::string dir) {
    std::vector<Checkpoint> found;
    auto listed = co_await disk->list(dir);
    if (!listed && listed.error().code == Code::kNotFound) co_return found;
    CO_TRY_ASSIGN(const std::vector<std::string> names, listed);
    for (const std::string& name : names) {
        if (!name.ends_with(kCheckpointSuffix)) continue;
        const std::string path = dir + "/" + name;
        auto reader = co_await CheckpointReader::open(disk, path);
        if (!reader) {
            LOG_WARN("meta", "{}", reader.error().context);
            continue;
        }
        const CheckpointInfo& info = (*reader)->info();
        found.push_back({path, info.at, info.stamp_ms});
    }
    std::ranges::sort(found, std::ranges::greater(),
                      [](const Checkpoint& c) { return c.at.index; });
    co_return found;
}

Task<void> Checkpoints::open(raft::Log* log) {
    has_whole_log_ = log->first_index().value == 1;
    auto names = co_await world_->disk.list(dir());
    if (!names) co_return;
    auto found = co_await list_checkpoints(&world_->disk, dir());
    if (!found) {
        LOG_WARN("meta", "the checkpoints are not used: {}", found.error().context);
        co_return;
    }
    for (const Checkpoint& checkpoint : *found) {
        const bool is_of_use = co_await goes_on_from(log, checkpoint.at);
        if (is_of_use && kept_.size() < kCheckpointsKept) kept_.push_back(checkpoint);
    }
    const std::string end = checkpoint_name(log->last_index());
    for (const std::string& name : *names) {
        // The log has lost its end, and this one could not be read: perhaps somebody can.
        if (name.ends_with(kCheckpointSuffix) && name > end) continue;
        const std::string path = dir() + "/" + name;
        const auto is_it = [&path](const Checkpoint& kept) { return kept.path == path; };
        if (name.ends_with(kCheckpointSuffix) && std::ranges::none_of(*found, is_it)) {
            unusable_.push_back(path);
        } else if (std::ranges::none_of(kept_, is_it)) {
            co_await remove_checkpoint(&world_->disk, path);
        }
    }
    if (!kept_.empty()) since_ms_ = kept_.front().stamp_ms;
    co_await make_room();
}

bool Checkpoints::is_due(std::uint64_t stamp_ms, std::uint64_t log_bytes,
                         const std::function<std::uint64_t()>& metadata_bytes) {
    const runtime::Time now = world_->clock.now();
    if (making_ || now < not_before_) return false;
    // The log of an older release, or one that was given up: nothing is safe until there is one.
    if (kept_.empty() && !has_whole_log_) return true;
    if (!unusable_.empty() || !unreadable_.empty()) return true;
    if (since_ms_ == 0) since_ms_ = stamp_ms;
    if (stamp_ms >= since_ms_ + options_.after_ms) return true;
    // Only a newer checkpoint lets the log go, which must not eat up the reserve.
    if (are_vital(options_) && log_bytes > options_.reserve_bytes / 8 && now >= next_look_) {
        next_look_ = now + std::chrono::seconds(1);
        if (affordable() < kCheckpointsKept) return true;
    }
    if (log_bytes <= wanted_bytes_) return false;
    wanted_bytes_ = std::max(options_.after_bytes, std::min(metadata_bytes(), kMostLogBetween));
    return log_bytes > wanted_bytes_;
}

Task<Result<void>> Checkpoints::make(OutgoingSnapshot from, const std::atomic<bool>* is_over) {
    HAMSTER_ASSERT(making_ && *making_ == from.at, from.at.index.value);
    auto written = co_await write(std::move(from), is_over);
    if (std::exchange(is_making_void_, false)) co_await keep(0);
    making_.reset();
    wanted_bytes_ = options_.after_bytes;
    const auto rest = are_vital(options_) ? kTryVitalCheckpointAgain : kTryCheckpointAgain;
    if (!written) not_before_ = world_->clock.now() + rest;
    co_return written;
}

Task<Result<void>> Checkpoints::write(OutgoingSnapshot from, const std::atomic<bool>* is_over) {
    const Checkpoint made{dir() + "/" + checkpoint_name(from.at.index), from.at, from.stamp_ms,
                          true};
    auto there = co_await world_->disk.make_dir(dir());
    CO_TRY(there);
    auto known = co_await world_->disk.sync_dir("");
    CO_TRY(known);
    CO_TRY_ASSIGN(const runtime::DiskSpace space, world_->disk.space());
    const std::uint64_t kept_free =
        are_vital(options_) ? options_.reserve_bytes / 8 : 2 * options_.reserve_bytes;
    if (space.free_bytes < kept_free) {
        co_return fail(Code::kNoSpace, "the disk is nearly full");
    }
    const std::string unfinished = dir() + std::string(kUnfinishedCheckpoint);
    const Pace pace{is_over, kept_free, kCheckpointRest};
    auto written = co_await write_checkpoint(world_, unfinished, std::move(from), pace);
    if (!written) {
        co_await remove_checkpoint(&world_->disk, unfinished);
        co_return written;
    }
    co_await drop_damaged(pace);
    auto renamed = co_await world_->disk.rename(unfinished, made.path);
    CO_TRY(renamed);
    auto synced = co_await world_->disk.sync_dir(dir());
    CO_TRY(synced);
    since_ms_ = made.stamp_ms;
    std::erase_if(kept_, [&made](const Checkpoint& kept) { return kept.path == made.path; });
    const auto is_unreadable = [this](const Checkpoint& kept) { return kept.path == unreadable_; };
    if (std::erase_if(kept_, is_unreadable) > 0) unusable_.push_back(unreadable_);
    unreadable_.clear();
    std::erase(unusable_, made.path);
    kept_.insert(kept_.begin(), made);
    co_await keep(kCheckpointsKept);
    co_return Result<void>{};
}

// One from an earlier run may lack rows. It must not stay in the place of an older, whole one.
Task<void> Checkpoints::drop_damaged(Pace pace) {
    while (!kept_.empty() && !kept_.front().is_verified) {
        const std::string path = kept_.front().path;
        auto verified = co_await verify_checkpoint(world_, &world_->disk, path, pace);
        if (verified || verified.error().code != Code::kCorrupt) co_return;
        LOG_WARN("meta", "a checkpoint is given up: {}", verified.error().context);
        std::erase_if(kept_, [&path](const Checkpoint& kept) { return kept.path == path; });
        co_await remove_checkpoint(&world_->disk, path);
    }
}

Task<void> Checkpoints::keep(std::size_t count) {
    // It stands in for the older one until there are two.
    has_whole_log_ = has_whole_log_ && count == kCheckpointsKept && kept_.size() < count;
    while (kept_.size() > count) {
        const std::string path = kept_.back().path;
        kept_.pop_back();
        co_await remove_checkpoint(&world_->disk, path);
    }
    const std::vector<std::string> unusable = std::exchange(unusable_, {});
    for (const std::string& path : unusable) co_await remove_checkpoint(&world_->disk, path);
}

// Writes stop at the reserve: before they do, they get this space.
std::size_t Checkpoints::affordable() const {
    const auto space = world_->disk.space();
    if (!space || space->free_bytes >= options_.reserve_bytes / 2 * 3) return kCheckpointsKept;
    return are_vital(options_) || space->free_bytes >= options_.reserve_bytes / 4 * 5 ? 1 : 0;
}

bool Checkpoints::has_to_give_way() const {
    if (is_log_too_long_) return true;
    if (kept_.empty() && !has_whole_log_) return false;
    // All that stays must be known to be whole.
    if (are_vital(options_) && (kept_.empty() || !kept_.front().is_verified)) return false;
    const std::size_t count = affordable();
    return count < kCheckpointsKept && (has_whole_log_ || kept_.size() > count);
}

Task<void> Checkpoints::make_room() {
    if (is_log_too_long_ || !has_to_give_way()) co_return;
    is_log_too_long_ = true;
    const std::size_t count = affordable();
    if (count == 0) {
        LOG_WARN(
            "meta",
            "the disk is nearly full: the metadata has no checkpoint until there is space again");
    }
    co_await keep(count);
}

Task<void> Checkpoints::give_up() { co_await keep(0); }

Task<void> Checkpoints::forget() {
    is_making_void_ = making_.has_value();
    const bool had_some = !kept_.empty();
    co_await keep(0);
    if (had_some) (void)co_await world_->disk.sync_dir(dir());
}

raft::Tail Checkpoints::needed_behind(raft::Tail flushed) {
    is_log_too_long_ = false;
    if (has_whole_log_ && kept_.size() < kCheckpointsKept) return {};
    const raft::Tail oldest = !kept_.empty() ? kept_.back().at : making_.value_or(flushed);
    return oldest.index < flushed.index ? oldest : flushed;
}

}  // namespace hamster::meta
