#include "meta/replica/confirmed_reader.h"

#include <optional>
#include <utility>

#include "base/planted.h"

namespace hamster::meta {

using runtime::Micros;
using runtime::Task;

namespace {

// A change of the leader takes a second or two. A read is retried this long before it fails.
constexpr Micros kReadFor = std::chrono::seconds(5);
constexpr Micros kReadAgainAfter = std::chrono::milliseconds(20);
constexpr Micros kPoll = std::chrono::milliseconds(1);

}  // namespace

// One batch of reads. It belongs to its loop.
struct ConfirmedReader::Trip {
    explicit Trip(runtime::Executor executor) : loop(std::move(executor)) {}

    const runtime::Executor loop;
    std::optional<Result<View>> view;
    runtime::Signal returned;
};

// A sole voter applies a command before it acknowledges it, so its store is always up to date.
Task<Result<View>> ConfirmedReader::view() {
    if (context_->is_alone.load()) co_return View(store_->snapshot());
    const auto loop = co_await runtime::asio::this_coro::executor;
    const auto [trip, is_new] = join_trip(loop);
    if (is_new) co_await make_trip(trip.get());
    while (!trip->view) co_await trip->returned.wait();
    co_return *trip->view;
}

std::pair<std::shared_ptr<ConfirmedReader::Trip>, bool> ConfirmedReader::join_trip(
    const runtime::Executor& loop) {
    const std::lock_guard lock(mutex_);
    for (const std::shared_ptr<Trip>& trip : open_trips_) {
        if (trip->loop == loop) return {trip, false};
    }
    return {open_trips_.emplace_back(std::make_shared<Trip>(loop)), true};
}

void ConfirmedReader::close_trip(const Trip* trip) {
    const std::lock_guard lock(mutex_);
    std::erase_if(open_trips_, [trip](const auto& open) { return open.get() == trip; });
}

Task<void> ConfirmedReader::make_trip(Trip* trip) {
    co_await runtime::yield();  // requests that the loop has received already come along
    auto confirming = confirmed_rows([this, trip] {
        if (!base::planted(base::Bug::kReaderJoinsLate)) close_trip(trip);
    });
    auto rows = co_await runtime::run_on(context_->control->executor, std::move(confirming));
    close_trip(trip);  // it may have failed before the leader was asked
    if (rows) {
        trip->view = View(std::move(*rows));
    } else {
        trip->view = std::unexpected(std::move(rows).error());
    }
    trip->returned.notify_all();
}

Task<Result<SharedRows>> ConfirmedReader::confirmed_rows(std::function<void()> before_asking) {
    raft::Driver& driver = *context_->driver;
    const runtime::Time deadline = context_->now() + kReadFor;
    for (;;) {
        if (!context_->gate.is_open()) co_return std::unexpected(kStopping);
        if (state_->is_in_doubt()) co_return std::unexpected(kInDoubt);
        auto confirmed = co_await driver.read_barrier(before_asking);
        if (confirmed) break;
        const bool is_over = driver.failure() || context_->is_ending || context_->now() >= deadline;
        if (is_over) co_return std::unexpected(std::move(confirmed).error());
        co_await context_->control->clock.sleep(kReadAgainAfter);
    }
    if (state_->is_in_doubt()) co_return std::unexpected(kInDoubt);
    context_->is_alone = driver.is_alone() && !context_->lags_behind_learners;
    co_return store_->snapshot();
}

// A sole voter commits every entry of its log.
Task<Result<void>> ConfirmedReader::catch_up_alone() {
    constexpr std::chrono::seconds kWaitForRoom(5);  // the log tries again each second
    raft::Driver& driver = *context_->driver;
    std::optional<runtime::Time> full_since;
    for (;;) {
        if (const auto& failure = driver.failure()) co_return std::unexpected(*failure);
        if (driver.fitness().is_store_full())
            co_return fail(Code::kNoSpace, "no space for the metadata store");
        if (driver.fitness().is_disk_full()) {
            const runtime::Time now = context_->control->clock.now();
            if (!full_since) full_since = now;
            if (now - *full_since > kWaitForRoom)
                co_return fail(Code::kNoSpace, "no space for the log of the metadata");
            if (context_->options.make_room) co_await context_->options.make_room();
        }
        auto caught_up = co_await driver.read_barrier();
        if (caught_up) break;
        co_await context_->control->clock.sleep(kPoll);
    }
    context_->is_alone = driver.is_alone() && !context_->lags_behind_learners;
    co_return Result<void>{};
}

}  // namespace hamster::meta
