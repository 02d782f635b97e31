#include "jobs/rate_limiter.h"

#include <gtest/gtest.h>

#include "jobs/backoff.h"
#include "runtime/sim/simulator.h"
#include "runtime/stop.h"
#include "runtime/sync.h"

namespace hamster::jobs::pace_test {
namespace {

using namespace std::chrono_literals;

struct Paced : ::testing::Test {
    runtime::Task<void> take(int times, std::uint64_t bytes) {
        for (int i = 0; i < times; ++i) went_on = co_await pace.take(bytes, pause);
    }
    runtime::Micros time_of(int times, std::uint64_t bytes) {
        const runtime::Time begun = sim.now();
        sim.run(take(times, bytes));
        return sim.now() - begun;
    }

    runtime::sim::Simulator sim{1};
    runtime::Stop stop;
    RateLimiter pace{&sim.harness().clock, 1s};
    RateLimiter::Pause pause = [this](auto time) { return stop.sleep(&sim.harness().clock, time); };
    bool went_on = false;
};

TEST_F(Paced, KeepsTheRateAndSavesUpOnlyTheBurst) {
    EXPECT_EQ(time_of(10, 1'000'000), 0s);
    pace.set_rate(1000);
    EXPECT_EQ(time_of(11, 1000), 10s);
    sim.run_for(1h);
    EXPECT_EQ(time_of(11, 1000), 9s);
}

TEST_F(Paced, ANewRateCountsForThoseWhoWait) {
    pace.set_rate(1);
    runtime::Gate gate;
    runtime::spawn(sim.harness().executor, gate, "take", take(2, 1'000'000));
    sim.run_for(1min);
    EXPECT_EQ(gate.count(), 1U);
    pace.set_rate(0);
    sim.run(gate.close(), 1s);
    EXPECT_TRUE(went_on);
}

TEST_F(Paced, AStopEndsTheWait) {
    pace.set_rate(1);
    stop.request();
    EXPECT_EQ(time_of(2, 1000), 0s);
    EXPECT_FALSE(went_on);
}

TEST(Backoff, DoublesUpToTheLongest) {
    const Backoff backoff{100ms, 1s};
    EXPECT_EQ(backoff.after(1), 100ms);
    EXPECT_EQ(backoff.after(4), 800ms);
    EXPECT_EQ(backoff.after(UINT32_MAX), 1s);
    runtime::sim::Simulator sim(1);
    for (int i = 0; i < 100; ++i) {
        const runtime::Micros rest = backoff.after(4, &sim.random());
        EXPECT_TRUE(rest >= 400ms && rest <= 800ms);
    }
}

}  // namespace
}  // namespace hamster::jobs::pace_test
