#include "limit/delay_watch.h"

#include <algorithm>
#include <bit>
#include <utility>

namespace hamster::limit {

namespace {

// A batch has so many turns at least, and lasts so long at least.
constexpr std::uint32_t kBatchTurns = 100;
constexpr Us kBatchLasts = kSecond;
// What is normal comes from so many batches. The newest ones do not count yet: the failure that
// leads to a repair is not normal.
constexpr std::size_t kNormalBatches = 6;
constexpr std::size_t kNewBatches = 3;
// No client misses this time, and it is not worth a slower repair.
constexpr Us kNeverLate = 2 * kMillisecond;
constexpr Us kClientsStay = 2 * kSecond;

std::size_t step_of(Us took) {
    const auto us = static_cast<std::uint64_t>(std::clamp<Us>(took, 8, 60 * kSecond));
    const auto shift = static_cast<std::size_t>(std::bit_width(us)) - 4;
    return 8 * shift + (us >> shift) - 8;
}

Us end_of_step(std::size_t step) { return static_cast<Us>((9 + step % 8) << (step / 8)); }

}  // namespace

void DelayWatch::add(Us took, Us now, bool is_disturbed) {
    if (late_from_) {
        ++delays_.turns;
        delays_.late += took >= *late_from_ ? 1 : 0;
        has_clients_until_ = now + kClientsStay;
        if (is_disturbed) return;
    }
    if (batch_.turns++ == 0) batch_.began = now;
    ++batch_.counts[step_of(took)];
    if (batch_.turns < kBatchTurns || now - batch_.began < kBatchLasts) return;
    batches_.push_back(std::exchange(batch_, {}));
    if (batches_.size() > kNormalBatches + kNewBatches) batches_.pop_front();
    if (batches_.size() > kNewBatches) learn();
}

void DelayWatch::learn() {
    const std::size_t normal = batches_.size() - kNewBatches;
    std::uint64_t turns = 0;
    for (std::size_t i = 0; i < normal; ++i) turns += batches_[i].turns;
    std::size_t step = batch_.counts.size();
    for (std::uint64_t slowest = 0; slowest <= turns / 100;) {
        --step;
        for (std::size_t i = 0; i < normal; ++i) slowest += batches_[i].counts[step];
    }
    late_from_ = std::max(kNeverLate, end_of_step(step) * 5 / 4);
}

}  // namespace hamster::limit
