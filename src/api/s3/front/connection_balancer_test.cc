#include "s3/front/connection_balancer.h"

#include <gtest/gtest.h>

#include <array>

namespace hamster::s3 {
namespace {

TEST(ConnectionBalancer, FewConnectionsAreSpreadEvenlyWhoeverAcceptsThem) {
    ConnectionBalancer spread;
    const std::array seats{spread.add(nullptr), spread.add(nullptr), spread.add(nullptr)};
    for (int i = 0; i < 6; ++i) spread.choose(seats[1]);
    for (const ConnectionBalancer::LoopLoad* seat : seats) EXPECT_EQ(seat->connections, 2U);
}

TEST(ConnectionBalancer, AmongManyASmallDifferenceStays) {
    ConnectionBalancer spread;
    ConnectionBalancer::LoopLoad* const own = spread.add(nullptr);
    ConnectionBalancer::LoopLoad* const other = spread.add(nullptr);
    own->connections = 100;
    other->connections = 95;
    EXPECT_EQ(spread.choose(own), own);
    other->connections = 80;
    EXPECT_EQ(spread.choose(own), other);
    EXPECT_EQ(other->connections, 81U);
}

}  // namespace
}  // namespace hamster::s3
