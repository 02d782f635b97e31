#include "base/ascii_case.h"

#include <gtest/gtest.h>

namespace hamster::base {
namespace {

TEST(Letters, OnlyThoseOfAsciiHaveACase) {
    EXPECT_EQ(lower_case("@AZ[`az{ Ää"), "@az[`az{ Ää");
    EXPECT_EQ(upper_case("@AZ[`az{ Ää"), "@AZ[`AZ{ Ää");
    EXPECT_TRUE(same_ignoring_case("Debug", "dEBUG"));
    EXPECT_FALSE(same_ignoring_case("debug", "debugs"));
    EXPECT_FALSE(same_ignoring_case("[", "{"));
    EXPECT_TRUE(less_ignoring_case("a", "B"));
    EXPECT_FALSE(less_ignoring_case("A", "a"));
}

}  // namespace
}  // namespace hamster::base
