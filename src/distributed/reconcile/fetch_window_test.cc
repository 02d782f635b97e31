// The window against a model of what fetches pass through. Times are those of the simulator.
#include "reconcile/fetch_window.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "runtime/sim/simulator.h"

namespace hamster::reconcile::fetch_window_test {
namespace {

using runtime::Micros;
using runtime::Task;
using std::chrono::milliseconds;
using Rank = FetchWindow::Rank;

constexpr std::size_t kSlice = 256UL << 10;

// A fetch travels for a while, beside any number of others. Then it needs the one disk.
struct Path {
    explicit Path(runtime::Clock* given) : clock(given), window(given) {}

    runtime::Clock* clock;
    FetchWindow window;
    Micros travel{0};
    Micros at_disk{0};
    bool succeeds = true;
    runtime::Semaphore disk{1};
    std::size_t under_way = 0;
    std::vector<std::size_t> met = {};  // by each fetch: how many were under way with it
    std::vector<Rank> order = {};

    Task<bool> fetch(Rank rank) {
        const FetchWindow::Fetch entered = co_await window.enter(kSlice, rank);
        met.push_back(++under_way);
        order.push_back(rank);
        co_await clock->sleep(travel);
        co_await disk.acquire(1);
        co_await clock->sleep(at_disk);
        disk.release(1);
        --under_way;
        window.leave(entered, succeeds);
        co_return true;
    }
    // Answers the most that were under way in the second half.
    Task<std::size_t> fetch_many() {
        constexpr std::size_t kFetches = 600;
        std::vector<Task<bool>> fetches;
        fetches.reserve(kFetches);
        for (std::size_t i = 0; i < kFetches; ++i) fetches.push_back(fetch(Rank::kSecond));
        (void)co_await runtime::when_all(std::move(fetches));
        co_return *std::max_element(met.end() - kFetches / 2, met.end());
    }
};

void run_on_path(Task<void> (*body)(Path*)) {
    runtime::sim::Simulator sim(1);
    auto& machine = sim.machine("a");
    Path path(&machine.boot().clock);
    EXPECT_TRUE(sim.run_on(machine, body(&path)));
    machine.crash([] {});
}

Task<void> follows_the_path(Path* path) {
    path->travel = milliseconds(20);
    const std::size_t far_and_wide = co_await path->fetch_many();
    EXPECT_EQ(far_and_wide, FetchWindow::kMostBytes / kSlice);
    path->travel = Micros(0);
    path->at_disk = milliseconds(20);
    const std::size_t narrow = co_await path->fetch_many();
    EXPECT_LE(narrow, 2U);
}
TEST(FetchWindow, GrowsWhileNothingQueuesAndShrinksWhenItDoes) { run_on_path(follows_the_path); }

Task<void> gets_slower(Path* path) {
    path->travel = milliseconds(5);
    (void)co_await path->fetch_many();
    path->travel = milliseconds(50);
    const std::size_t most = co_await path->fetch_many();
    EXPECT_EQ(most, FetchWindow::kMostBytes / kSlice);
}
TEST(FetchWindow, LearnsThatThePathItselfHasBecomeSlower) { run_on_path(gets_slower); }

Task<void> fails(Path* path) {
    path->travel = milliseconds(1);
    path->succeeds = false;
    const std::size_t most = co_await path->fetch_many();
    EXPECT_EQ(most, 1U);
}
TEST(FetchWindow, FailuresNeitherOpenNorCloseIt) { run_on_path(fails); }

// It comes while the first fetch hangs.
Task<bool> late_and_urgent(Path* path) {
    co_await path->clock->sleep(milliseconds(1));
    path->travel = milliseconds(1);
    (void)co_await path->fetch(Rank::kFirst);
    co_return path->under_way == 1;
}
Task<void> overtakes(Path* path) {
    path->travel = std::chrono::seconds(30);
    std::vector<Task<bool>> fetches;
    fetches.push_back(path->fetch(Rank::kSecond));
    fetches.push_back(path->fetch(Rank::kSecond));
    fetches.push_back(late_and_urgent(path));
    const std::vector<bool> done = co_await runtime::when_all(std::move(fetches));
    EXPECT_TRUE(done.back());
    EXPECT_EQ(path->order, std::vector({Rank::kSecond, Rank::kFirst, Rank::kSecond}));
}
TEST(FetchWindow, TheFirstRankWaitsForNoOther) { run_on_path(overtakes); }

}  // namespace
}  // namespace hamster::reconcile::fetch_window_test
