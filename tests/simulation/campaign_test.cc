#include "campaign.h"

#include <gtest/gtest.h>
#include <unistd.h>

namespace hamster::simulation {
namespace {

Tally with_a_second_of_cpu(decltype(Campaign::run) run) {
    return run_campaign(
        {.seeds = {7}, .progress = false, .most_cpu_s = 1, .repeat_every = 0, .run = run});
}

TEST(Campaign, ASeedThatOnlyWaitsLongerThanTheLimitPasses) {
    const Tally tally = with_a_second_of_cpu([](std::uint64_t, bool) {
        ::usleep(1'500'000);
        return RunResult{};
    });
    EXPECT_FALSE(tally.failure);
    EXPECT_EQ(tally.passed, 1U);
}

TEST(Campaign, ASeedThatComputesWithoutEndIsNamed) {
    const Tally tally = with_a_second_of_cpu([](std::uint64_t, bool) -> RunResult {
        for (volatile std::uint64_t turns = 0;;) turns = turns + 1;
    });
    const Failure failure = tally.failure.value_or(Failure{});
    EXPECT_EQ(failure.seed, 7U);
    EXPECT_EQ(failure.invariant, "I10");
}

}  // namespace
}  // namespace hamster::simulation
