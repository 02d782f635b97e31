#include "reconcile/share/space_budget.h"

#include <gtest/gtest.h>

namespace hamster::reconcile {
namespace {

// Two nodes with disks of 100 GiB, whose reserve is 1 GiB. The second lists its disk.
struct SharedSpace : ::testing::Test {
    static constexpr std::uint64_t kUnit = 1ULL << 30U;

    SharedSpace() {
        first->set_is_reachable(true);
        first->mutable_health()->set_disk_total_bytes(100 * kUnit);
        first->mutable_health()->set_disk_free_bytes(51 * kUnit);
        *second = *first;
        proto::DiskHealth* const disk = second->mutable_health()->add_disks();
        disk->set_total_bytes(100 * kUnit);
        disk->set_free_bytes(15 * kUnit);
    }

    proto::ClusterStatus status;
    proto::ClusterStatus::Member* first = status.add_members();
    proto::ClusterStatus::Member* second = status.add_members();
    SpaceBudget share;
};

TEST_F(SharedSpace, TheFullestDiskIsSharedAmongAllNodes) {
    share.renew(status);
    EXPECT_TRUE(share.take(2 * kUnit, true));
    EXPECT_FALSE(share.take(1, true));
    EXPECT_FALSE(share.take(5 * kUnit, false));
    EXPECT_TRUE(share.take(4 * kUnit, false));
}

TEST_F(SharedSpace, FiguresMayBeOlderThanTheLastWrites) {
    share.renew(status);
    EXPECT_TRUE(share.take(2 * kUnit, true));
    share.renew(status);
    EXPECT_FALSE(share.take(1, true));
    share.renew(status);
    EXPECT_TRUE(share.take(2 * kUnit, true));
}

TEST_F(SharedSpace, ADiskThatLeavesDoesNotCount) {
    second->mutable_node()->add_disks()->set_state(proto::Disk::DRAINING);
    share.renew(status);
    EXPECT_TRUE(share.take(20 * kUnit, true));
    EXPECT_FALSE(share.take(1, true));
}

TEST_F(SharedSpace, DisksOnOneDeviceShareItsRoom) {
    proto::Health* const health = second->mutable_health();
    health->mutable_disks(0)->mutable_disk()->set_shares_with(1);
    *health->add_disks() = health->disks(0);
    share.renew(status);
    EXPECT_TRUE(share.take(kUnit, true));
    EXPECT_FALSE(share.take(1, true));
}

TEST_F(SharedSpace, ItKnowsWhenTheSmallestRefusedShardFits) {
    share.renew(status);
    EXPECT_FALSE(share.take(3 * kUnit, true));
    EXPECT_FALSE(share.take(9 * kUnit, true));
    share.renew(status);
    EXPECT_TRUE(share.has_refused());
    EXPECT_FALSE(share.has_room_for_a_refused_one());
    second->mutable_health()->mutable_disks(0)->set_free_bytes(17 * kUnit);
    share.renew(status);
    EXPECT_TRUE(share.has_room_for_a_refused_one());
    share.forget_refused();
    EXPECT_FALSE(share.has_refused());
}

TEST_F(SharedSpace, WhatIsNotKnownIsNoRoom) {
    EXPECT_FALSE(share.take(1, false));
    first->clear_health();
    share.renew(status);
    EXPECT_FALSE(share.take(1, false));
}

}  // namespace
}  // namespace hamster::reconcile
