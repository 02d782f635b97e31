#include <gtest/gtest.h>

#include <cstdint>

#include "shards/testing/store_scene.h"

namespace hamster::shards::trapped_space_test {
namespace {

constexpr std::size_t kSlice = 16'000;  // sixteen fill a segment

// Two full segments, of which every fourth shard is removed.
void make_holes(StoreScene& scene, bool copied_on_write, bool copies_on_write) {
    scene.machine.set_faults({.copies_on_write = copied_on_write});
    ASSERT_TRUE(is_ok(scene.open()));
    for (std::uint64_t n = 0; n < 33; ++n) {
        ASSERT_TRUE(is_ok(scene.write(shard(n), n, kSlice, 1, kSlice, kSlice)));
    }
    for (std::uint64_t n = 0; n < 32; n += 4) ASSERT_TRUE(is_ok(scene.remove({shard(n)})));
    scene.sleep(3000);
    scene.machine.set_faults({.copies_on_write = copies_on_write});
}

TEST(TrappedSpace, SegmentsWhoseHolesFreeSpaceStay) {
    for (const bool copies_on_write : {false, true}) {
        StoreScene scene;
        make_holes(scene, copies_on_write, copies_on_write);
        EXPECT_EQ(scene.compact(), false);
    }
}

TEST(TrappedSpace, TheNextRewriteWaitsForTheGainOfTheLast) {
    StoreScene scene;
    make_holes(scene, false, true);
    scene.machine.set_faults({.capacity_bytes = 64 << 20, .copies_on_write = true});
    EXPECT_EQ(scene.compact(), true);
    EXPECT_EQ(scene.compact(), false);
    scene.machine.set_faults({.capacity_bytes = 65 << 20, .copies_on_write = true});
    EXPECT_EQ(scene.compact(), true);
    EXPECT_EQ(scene.read(shard(17)), pattern(17, kSlice));
}

}  // namespace
}  // namespace hamster::shards::trapped_space_test
