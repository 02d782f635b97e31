#include "transfer/throttle.h"

#include <gtest/gtest.h>

#include "jobs/job.h"
#include "runtime/sim/simulator.h"

namespace hamster::transfer::throttle_tests {
namespace {

// By the simulated clock.
runtime::Task<void> take_ten(const Context* context, std::uint64_t bytes_per_s,
                             std::int64_t* took_ms) {
    const jobs::Job job(context->world, {});
    jobs::RateLimiter pace(&context->world->clock);
    Throttle throttle(context, &pace, [&job](runtime::Micros time) { return job.pause(time); });
    pace.set_rate(bytes_per_s);
    const runtime::Time began = context->world->clock.now();
    for (int i = 0; i < 10; ++i) {
        const bool goes_on = co_await throttle.take(1000);
        EXPECT_TRUE(goes_on);
    }
    *took_ms = (context->world->clock.now() - began).count() / 1000;
}

TEST(Throttle, KeepsToItsRateAndYieldsToClients) {
    runtime::sim::Simulator sim(1);
    Context context{.world = &sim.harness()};
    std::int64_t took_ms = 0;
    sim.run(take_ten(&context, 0, &took_ms));
    EXPECT_EQ(took_ms, 0);
    sim.run(take_ten(&context, 1000, &took_ms));
    EXPECT_GE(took_ms, 9000);
    EXPECT_LT(took_ms, 9500);
    context.is_overloaded = [] { return true; };
    sim.run(take_ten(&context, 0, &took_ms));
    EXPECT_GE(std::chrono::milliseconds(took_ms), 10 * Throttle::kYield);
}

}  // namespace
}  // namespace hamster::transfer::throttle_tests
