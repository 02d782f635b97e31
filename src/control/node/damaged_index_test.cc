#include "kv/scan_faults.h"
#include "node/testing/node_scene.h"

namespace hamster::node::scene::damaged_index_test {
namespace {

TEST(DamagedIndex, IsAnAlarmUntilARestart) {
    using Fault = kv::ScanFaults::Fault;
    kv::ScanFaults faults;
    Scene scene;
    scene.options.shards.scan_faults = &faults;
    int calls = 0;
    scene.options.on_damaged_index = [&calls] { ++calls; };
    scene.start();
    const auto has_alarm = [&scene] {
        return scene.ask(to_control("/v1/status")).contains("metadata_damaged");
    };
    ASSERT_EQ(status_of(scene.ask(scene.to_s3({}, "s3", "PUT /box", ""))), 200);
    ASSERT_EQ(status_of(scene.ask(scene.to_s3({}, "s3", "PUT /box/a", "body"))), 200);
    EXPECT_FALSE(has_alarm());

    scene.sim.run_for(std::chrono::seconds(11));
    EXPECT_EQ(calls, 0);

    Fault next = Fault::kEnds;
    faults.at_row = [&next](std::string_view /*key*/) { return std::exchange(next, Fault::kNone); };
    for (int minute = 0; minute < 120 && next != Fault::kNone; ++minute) {
        scene.sim.run_for(std::chrono::minutes(1));  // until the search for orphans
    }
    ASSERT_EQ(next, Fault::kNone);
    faults.at_row = nullptr;
    EXPECT_TRUE(has_alarm());
    scene.sim.run_for(std::chrono::seconds(11));
    EXPECT_GT(calls, 0);

    scene.stop();
    scene.start();
    EXPECT_FALSE(has_alarm());
    EXPECT_TRUE(scene.ask(scene.to_s3({}, "s3", "GET /box/a", "")).ends_with("\r\nbody"));
}

}  // namespace
}  // namespace hamster::node::scene::damaged_index_test
