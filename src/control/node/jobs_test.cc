// The jobs of a whole node, as the admin API tells them.
#include "admin/backend.h"
#include "node/testing/node_scene.h"

namespace hamster::node::jobs_test {
namespace {

using namespace std::chrono_literals;

jobs::Step hang_halfway(jobs::Job* job) {
    job->report({512, 1024, "bytes"});
    co_await job->pause(24h);
    co_return jobs::Next::idle();
}

TEST(NodeJobs, OnlyAJobThatDoesNotAdvanceIsAnAlarm) {
    scene::Scene scene;
    scene.start();
    jobs::Group group(scene.node->backend().runner);
    const auto job = group.add({.name = "stuck", .step = hang_halfway});
    const auto listed = [&] { return scene.ask(scene::to_control("/v1/jobs", "{}")); };
    const auto status = [&] { return scene.ask(scene::to_control("/v1/status")); };
    scene.sim.run_for(14min);
    EXPECT_TRUE(listed().contains("50 % of 1.0 KiB")) << listed();
    EXPECT_FALSE(status().contains("job_stalled")) << status();

    scene.sim.run_for(2min);
    EXPECT_TRUE(listed().contains("Jobs: 1 stalled.")) << listed();
    EXPECT_TRUE(status().contains("the job stuck has not advanced for 16 min")) << status();
    EXPECT_TRUE(
        scene.node->metrics().render().contains(R"(hamster_jobs{name="stuck",state="stalled"} 1)"));

    job->advance();
    scene.sim.run_for(2s);
    EXPECT_FALSE(status().contains("job_stalled")) << status();
    group.end();
    scene.sim.run_for(1s);
}

}  // namespace
}  // namespace hamster::node::jobs_test
