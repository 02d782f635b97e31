#include "runtime/stop.h"

#include <gtest/gtest.h>

#include "runtime/real/loops.h"
#include "runtime/sim/simulator.h"
#include "runtime/sync.h"

namespace hamster::runtime::stop_test {
namespace {

using namespace std::chrono_literals;

Task<void> sleep_till_stopped(World* world, const Stop* stop, int* woken) {
    while (true) {
        const bool goes_on = co_await stop->sleep(&world->clock, 24h);
        if (!goes_on) co_return;
        ++*woken;
    }
}

TEST(Stop, EndsASleepAtOnce) {
    sim::Simulator sim(1);
    Stop stop;
    Gate gate;
    int woken = 0;
    spawn(sim.harness().executor, gate, "sleep", sleep_till_stopped(&sim.harness(), &stop, &woken));
    sim.run_for(25h);
    EXPECT_EQ(woken, 1);
    stop.wake();
    sim.run_for(1us);
    EXPECT_EQ(woken, 2);
    stop.request();
    sim.run(gate.close(), 1us);
    sim.run(sleep_till_stopped(&sim.harness(), &stop, &woken), 1us);
    EXPECT_EQ(woken, 2);
}

// The request comes before, while and after the sleep begins.
Task<int> stop_another_loop(World* control, World* io) {
    int woken = 0;
    for (int round = 0; round < 200; ++round) {
        Stop stop;
        Gate gate;
        spawn(control->executor, gate, "sleep",
              run_on(io->executor, sleep_till_stopped(io, &stop, &woken)));
        co_await control->clock.sleep(Micros(round));
        stop.request();
        co_await gate.close();
    }
    co_return woken;
}

TEST(Stop, EndsASleepOnAnotherThread) {
    const auto loops = real::Loops::create({.io_loops = 1, .pool_threads = 1, .data_dir = ""});
    ASSERT_TRUE(loops);
    real::Loops& all = **loops;
    EXPECT_EQ(all.run(stop_another_loop(&all.control(), all.io().front()), [](int) {}), 0);
}

}  // namespace
}  // namespace hamster::runtime::stop_test
