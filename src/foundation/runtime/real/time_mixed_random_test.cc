#include "runtime/real/time_mixed_random.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <set>

namespace hamster::runtime::real {
namespace {

TEST(TimeMixedRandom, ACopyOfItsMemoryDrawsOtherNumbers) {
    TimeMixedRandom first(1);
    TimeMixedRandom copy = first;
    std::set<std::uint64_t> drawn;
    for (int i = 0; i < 10'000; ++i) drawn.insert(first.next());
    for (int i = 0; i < 10'000; ++i) drawn.insert(copy.next());
    EXPECT_EQ(drawn.size(), 20'000U);
}

}  // namespace
}  // namespace hamster::runtime::real
