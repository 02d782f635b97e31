#include "objects/target_chooser.h"

#include <gtest/gtest.h>

#include "objects/testing/sim_cluster.h"
#include "runtime/sim/timed_random.h"

namespace hamster::objects::chooser_test {
namespace {

// Two choosers with the same memory stand for a machine before and after it is set back.
runtime::Task<void> choose_twice(testing::SimCluster* cluster) {
    DataPath& path = *cluster->node(1)->objects;
    auto& random = dynamic_cast<runtime::sim::TimedRandom&>(path.node().control->random);
    const runtime::sim::TimedRandom before = random;
    LayoutSource layout(&path.node());
    TargetChooser first(&path.node(), &layout, &path.health());
    random = before;
    TargetChooser again(&path.node(), &layout, &path.health());
    const auto one = co_await first.choose_target(1);
    const auto other = co_await again.choose_target(1);
    EXPECT_TRUE(one && other && one->blob != other->blob);
}
TEST(TargetChooser, ASnapshotWithMemoryRepeatsNoBlobId) {
    testing::run_scene({.nodes = 1}, choose_twice);
}

}  // namespace
}  // namespace hamster::objects::chooser_test
