#include "runtime/real/stirred_random.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <set>

namespace hamster::runtime::real {
namespace {

TEST(StirredRandom, ACopyOfItsMemoryDrawsOtherNumbers) {
    StirredRandom first(1);
    StirredRandom copy = first;
    std::set<std::uint64_t> drawn;
    for (int i = 0; i < 10'000; ++i) drawn.insert(first.next());
    for (int i = 0; i < 10'000; ++i) drawn.insert(copy.next());
    EXPECT_EQ(drawn.size(), 20'000U);
}

}  // namespace
}  // namespace hamster::runtime::real
