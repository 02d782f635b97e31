#include "meta/replica/confirmed_reader.h"

#include <utility>

namespace hamster::meta {

using runtime::Micros;
using runtime::Task;

namespace {

// A change of leaders takes a second or two: so long a read is tried again before the caller hears
// of it.
constexpr Micros kReadFor = std::chrono::seconds(5);
constexpr Micros kReadAgainAfter = std::chrono::milliseconds(20);
constexpr Micros kPoll = std::chrono::milliseconds(1);

}  // namespace

// A lone voter applies what it acknowledges before it does: its store has it all.
Task<Result<View>> ConfirmedReader::view() {
    if (context_->is_alone.load()) co_return View(store_->snapshot());
    auto rows = co_await runtime::run_on(context_->control->executor, confirmed_rows());
    CO_TRY(rows);
    co_return View(std::move(*rows));
}

Task<Result<SharedRows>> ConfirmedReader::confirmed_rows() {
    raft::Driver& driver = *context_->driver;
    const runtime::Time deadline = context_->now() + kReadFor;
    for (;;) {
        if (!context_->gate.is_open()) co_return std::unexpected(kStopping);
        damage_->review_store();
        if (state_->is_in_doubt()) co_return std::unexpected(kInDoubt);
        auto confirmed = co_await driver.read_barrier();
        if (confirmed) break;
        const bool is_over = driver.failure() || context_->is_ending || context_->now() >= deadline;
        if (is_over) co_return std::unexpected(std::move(confirmed).error());
        co_await context_->control->clock.sleep(kReadAgainAfter);
    }
    if (state_->is_in_doubt()) co_return std::unexpected(kInDoubt);
    context_->is_alone = driver.is_alone();
    co_return store_->snapshot();
}

// Its log holds nothing but what it committed.
Task<Result<void>> ConfirmedReader::catch_up_alone() {
    raft::Driver& driver = *context_->driver;
    for (;;) {
        if (const auto& failure = driver.failure()) co_return std::unexpected(*failure);
        auto caught_up = co_await driver.read_barrier();
        if (caught_up) break;
        co_await context_->control->clock.sleep(kPoll);
    }
    context_->is_alone = driver.is_alone();
    co_return Result<void>{};
}

}  // namespace hamster::meta
