// A node alone says after a start what it has lost, before anybody reads it.
#include "node/testing/node_scene.h"
#include "reconcile/reconciler.h"

namespace hamster::node::scene::known_damage_test {
namespace {

// Answers the segment with the body of the last object, and where it lies.
std::pair<std::string, std::uint64_t> fill(Scene& scene, int objects) {
    scene.options.shards.small_segment_bytes = 4U << 20U;
    scene.options.reconcile.reconcile_interval_ms = 3'600'000;  // no scrub, no compaction
    scene.start();
    EXPECT_EQ(status_of(scene.ask(scene.to_s3({}, "s3", "PUT /box", ""))), 200);
    for (int i = objects - 1; i >= 0; --i) {
        const std::string body = fmt::format("body {:<2000}", i);
        EXPECT_EQ(status_of(scene.ask(scene.to_s3({}, "s3", fmt::format("PUT /box/{}", i), body))),
                  200);
    }
    const runtime::sim::Machine& machine = scene.sim.machine("a");
    for (const std::string& name : machine.durable_names("shards/segments")) {
        const std::string path = "shards/segments/" + name;
        const std::size_t at = machine.durable_content(path).value().find("body 0 ");
        if (at != std::string::npos) return {path, at};
    }
    return {};
}

TEST(KnownDamage, OutlastsARestart) {
    Scene scene;
    const auto [segment, at] = fill(scene, 2);
    ASSERT_TRUE(scene.sim.machine("a").make_unreadable(segment, at));
    EXPECT_EQ(status_of(scene.ask(scene.to_s3({}, "s3", "GET /box/0", ""))), 500);
    scene.stop();
    scene.start();
    EXPECT_EQ(scene.node->reconciler().report().damaged.blobs, 1U);
}

TEST(KnownDamage, IncludesEveryShardThatTheIndexHasLost) {
    Scene scene;
    const auto [segment, at] = fill(scene, 300);
    scene.stop();
    scene.sim.machine("a").cut_file(segment, at - 99 * base::kBlock);
    scene.sim.machine("a").remove_file("shards/index/content");
    scene.start();
    EXPECT_EQ(scene.node->reconciler().report().damaged.blobs, 100U);
}

}  // namespace
}  // namespace hamster::node::scene::known_damage_test
