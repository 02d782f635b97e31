#include "s3/front/spread.h"

#include <gtest/gtest.h>

#include <array>

namespace hamster::s3 {
namespace {

TEST(Spread, FewConnectionsAreSpreadEvenlyWhoeverAcceptsThem) {
    Spread spread;
    const std::array seats{spread.add(nullptr), spread.add(nullptr), spread.add(nullptr)};
    for (int i = 0; i < 6; ++i) spread.choose(seats[1]);
    for (const Spread::Seat* seat : seats) EXPECT_EQ(seat->connections, 2U);
}

TEST(Spread, AmongManyASmallDifferenceStays) {
    Spread spread;
    Spread::Seat* const own = spread.add(nullptr);
    Spread::Seat* const other = spread.add(nullptr);
    own->connections = 100;
    other->connections = 95;
    EXPECT_EQ(spread.choose(own), own);
    other->connections = 80;
    EXPECT_EQ(spread.choose(own), other);
    EXPECT_EQ(other->connections, 81U);
}

}  // namespace
}  // namespace hamster::s3
