#include "node/reserve.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "base/log.h"
#include "node/data_dir.h"

namespace hamster::node {

using runtime::Task;

namespace {

constexpr runtime::Micros kFollowEvery = std::chrono::milliseconds(200);
// Both stores write some small files when they are opened.
constexpr std::uint64_t kStartBytes = 512ULL << 10U;
constexpr std::uint64_t kForStartsBytes = 8 * kStartBytes;
// Free space in which a store can flush. It is restored when half of it is gone.
constexpr std::uint64_t kWorkBytes = 8ULL << 20U;
// Beside a new file of the log, for what others write meanwhile.
constexpr std::uint64_t kLogSlackBytes = 1ULL << 20U;
// All who waited for that file ask, also those who hear late that it could not be made.
constexpr runtime::Micros kLogTakesWithin = std::chrono::seconds(5);

}  // namespace

std::uint64_t Reserve::free_bytes() const {
    const auto space = control_->disk.space();
    return space ? space->free_bytes : UINT64_MAX;
}

Task<void> Reserve::make_room_to_start() { co_await give(kStartBytes, 0); }

Task<bool> Reserve::make_room_for_log() {
    if (bytes_ == 0) co_return false;
    co_await one_for_log_.acquire(1);
    if (control_->clock.now() >= next_for_log_) {
        co_await give(log_file_bytes_ + kLogSlackBytes, kForStartsBytes);
        next_for_log_ = control_->clock.now() + kLogTakesWithin;
    }
    one_for_log_.release(1);
    co_return true;
}

void Reserve::start(std::function<bool()> log_waits) {
    if (bytes_ == 0) return;
    runtime::spawn(control_->executor, gate_, "reserve", follow(std::move(log_waits)));
}

Task<void> Reserve::stop() {
    is_stopping_ = true;
    co_await gate_.close();
}

Task<void> Reserve::follow(std::function<bool()> log_waits) {
    while (!is_stopping_) {
        if (log_waits()) {
            (void)co_await make_room_for_log();
        } else if (free_bytes() < kWorkBytes / 2) {
            co_await give(kWorkBytes, kForStartsBytes + log_file_bytes_ + kLogSlackBytes);
        } else if (held_ < bytes_) {
            co_await one_change_.acquire(1);
            auto grown = co_await grow();
            one_change_.release(1);
            if (!grown) LOG_DEBUG("node", "the reserve does not grow: {}", grown.error().context);
        }
        co_await control_->clock.sleep(kFollowEvery);
    }
}

Task<void> Reserve::give(std::uint64_t wanted, std::uint64_t floor) {
    if (bytes_ == 0 || free_bytes() >= wanted) co_return;
    co_await one_change_.acquire(1);
    auto shrunk = co_await shrink(wanted, floor);
    one_change_.release(1);
    if (!shrunk) LOG_DEBUG("node", "the reserve gives nothing: {}", shrunk.error().context);
}

Task<Result<void>> Reserve::shrink(std::uint64_t wanted, std::uint64_t floor) {
    auto opened =
        co_await control_->disk.open(std::string(kReserveFile), runtime::Disk::Mode::kReadWrite);
    CO_TRY_ASSIGN(const std::unique_ptr<runtime::File> file, opened);
    CO_TRY_ASSIGN(const std::uint64_t size, file->size());
    // Too little for a file of the log is not kept for it: a flush can still use that.
    if (size < log_file_bytes_) floor = std::min(floor, kForStartsBytes);
    const std::uint64_t lacking = wanted - std::min(wanted, free_bytes());
    const std::uint64_t piece = std::min(lacking, size - std::min(size, floor));
    if (piece == 0) co_return Result<void>{};
    auto cut = co_await file->truncate(size - piece);
    CO_TRY(cut);
    held_ = std::min(held_, size - piece);
    has_given_ = true;
    LOG_WARN("node", "the disk is full: the reserve gives {} KiB, and has {} KiB left",
             piece >> 10U, (size - piece) >> 10U);
    // Some file systems hand the blocks out again only when this is durable.
    auto synced = co_await file->sync();
    co_return synced;
}

// It leaves what it would have to give back at once.
Task<Result<void>> Reserve::grow() {
    const std::uint64_t free = free_bytes();
    const std::uint64_t spare = free - std::min(free, log_file_bytes_ + kWorkBytes);
    if (spare < kStartBytes) co_return Result<void>{};
    auto opened =
        co_await control_->disk.open(std::string(kReserveFile), runtime::Disk::Mode::kCreate);
    CO_TRY_ASSIGN(const std::unique_ptr<runtime::File> file, opened);
    const std::uint64_t size = held_ + std::min(spare, bytes_ - held_);
    auto taken = co_await file->allocate(held_, size - held_, false);
    CO_TRY(taken);
    held_ = size;
    if (held_ == bytes_ && std::exchange(has_given_, false)) {
        LOG_INFO("node", "the reserve is whole again");
    }
    co_return Result<void>{};
}

}  // namespace hamster::node
