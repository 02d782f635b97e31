// Node 3 stops while requests run on node 1.
#include "objects/peers/graceful_stop.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "objects/testing/sim_cluster.h"

namespace hamster::objects {
namespace {

using runtime::Task;
using testing::node_id;
using testing::run_scene;
using testing::SimCluster;

// A client that pauses before each piece of its body, so also before the first one.
class PausingSource final : public BodySource {
  public:
    static constexpr std::uint64_t kBytes = 6 * shards::kSliceBytes;
    PausingSource(SimCluster* cluster, std::uint64_t ms) : cluster_(cluster), ms_(ms) {}
    Task<Result<std::size_t>> read(base::MutableBytes out) override {
        co_await cluster_->sleep_ms(ms_);
        co_return co_await pattern_.read(out);
    }

  private:
    SimCluster* cluster_;
    std::uint64_t ms_;
    testing::PatternSource pattern_{1, kBytes};
};

Task<bool> upload_slowly(SimCluster* cluster, std::uint64_t pause_ms) {
    PausingSource source(cluster, pause_ms);
    auto stored = co_await cluster->node(1)->objects->store(&source, PausingSource::kBytes);
    co_return stored.has_value();
}

Task<bool> drain_third(SimCluster* cluster) {
    const testing::SimNode* node = cluster->node(3);
    return runtime::run_on(node->world->executor, node->objects->drain(std::chrono::seconds(30)));
}

Task<bool> stop_third(SimCluster* cluster, std::uint64_t after_ms) {
    co_await cluster->sleep_ms(after_ms);
    const bool was_let_go = co_await drain_third(cluster);
    cluster->network.take_down(3);
    co_return was_let_go;
}

Task<void> expect_upload_and_stop(SimCluster* cluster, std::uint64_t pause_ms,
                                  std::uint64_t stop_after_ms, bool succeed) {
    co_await cluster->lay(2, 1, {1, 2, 3});
    std::vector<Task<bool>> both;
    both.push_back(upload_slowly(cluster, pause_ms));
    both.push_back(stop_third(cluster, stop_after_ms));
    const auto outcomes = co_await runtime::when_all(std::move(both));
    EXPECT_EQ(outcomes, std::vector<bool>(2, succeed));
}

TEST(GracefulStop, WaitsForAnUploadThatHasSentNoSliceYet) {
    run_scene({.nodes = 3},
              [](SimCluster* c) { return expect_upload_and_stop(c, 3000, 10, true); });
}

TEST(GracefulStop, EndsWhenItsTimeIsOver) {
    run_scene({.nodes = 3},
              [](SimCluster* c) { return expect_upload_and_stop(c, 9000, 10, false); });
}

TEST(GracefulStop, FinishesTheShardsOfAnOlderRelease) {
    run_scene({.nodes = 3}, [](SimCluster* c) {
        c->network.tamper_request = [](const testing::Traffic& traffic, std::string& request) {
            if (traffic.what == RemoteMethod::kKeep) request.clear();
        };
        return expect_upload_and_stop(c, 1000, 3500, true);
    });
}

Task<void> new_bodies_avoid_it(SimCluster* cluster) {
    co_await cluster->lay(2, 1, {1, 2, 3});
    const bool was_let_go = co_await drain_third(cluster);
    EXPECT_TRUE(was_let_go);
    for (std::uint64_t seed = 0; seed < 10; ++seed) {
        auto body = co_await testing::store_on(cluster->node(1), seed, 100 + seed * 50'000);
        EXPECT_TRUE(body && std::ranges::count(body->nodes, testing::disk_id(3)) == 0) << seed;
        co_await cluster->sleep_ms(1000);
    }
}
TEST(GracefulStop, NewBodiesGoElsewhere) { run_scene({.nodes = 3}, new_bodies_avoid_it); }

Task<bool> download_is_whole(SimCluster* cluster) {
    auto text = co_await testing::get_on(cluster->node(1), "key");
    co_return text.has_value();
}

Task<void> download_needs_it(SimCluster* cluster) {
    co_await cluster->lay(2, 1, {1, 2, 3});
    auto put = co_await testing::put_on(cluster->node(1), "key", 1, 20 * shards::kSliceBytes);
    EXPECT_TRUE(put.has_value());
    cluster->network.take_down(2);
    cluster->network.delay = [](const testing::Traffic& traffic) {
        return runtime::Micros(traffic.what == RemoteMethod::kReadSlice ? 500'000 : 0);
    };
    std::vector<Task<bool>> both;
    both.push_back(download_is_whole(cluster));
    both.push_back(stop_third(cluster, 200));
    const auto outcomes = co_await runtime::when_all(std::move(both));
    EXPECT_EQ(outcomes, std::vector<bool>(2, true));
}
TEST(GracefulStop, WaitsForADownloadWithoutASpareShard) {
    run_scene({.nodes = 3}, download_needs_it);
}

}  // namespace
}  // namespace hamster::objects
