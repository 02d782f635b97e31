// What repair does first.
#include <gtest/gtest.h>

#include "reconcile/testing/reconcile_scene.h"

namespace hamster::reconcile {
namespace {

using namespace testing;  // NOLINT(google-build-using-namespace): its own scene

void refuse_slices_for(SimCluster* cluster, std::set<std::uint64_t> numbers) {
    cluster->network.trouble = [numbers](const Traffic& traffic) -> std::optional<Error> {
        for (const std::uint64_t number : numbers) {
            if (traffic.to == node_id(number) && traffic.what == objects::RemoteMethod::kPutSlice) {
                return Error{Code::kIo, "a bad moment"};
            }
        }
        return std::nullopt;
    };
}

std::size_t degraded(SimCluster* cluster) {
    return view_of(cluster).degraded(std::nullopt, 1000)->size();
}

// Node 3 has much to fetch from a slow node.
Task<void> waits_for_no_walk(SimCluster* cluster) {
    co_await cluster->lay(1, 2, {1, 2, 4});
    for (int i = 0; i < 8; ++i) co_await put_all(cluster, 10 + 10 * static_cast<std::uint64_t>(i));
    cluster->network.delay = [](const Traffic& traffic) {
        const bool is_slow =
            traffic.what == objects::RemoteMethod::kReadSlice && traffic.to == node_id(4);
        return is_slow ? runtime::Micros(std::chrono::seconds(30)) : runtime::Micros(0);
    };
    co_await cluster->lay(1, 2, {1, 2, 3});
    co_await cluster->sleep_ms(5'000);
    refuse_slices_for(cluster, {3});
    auto put = co_await put_on(cluster->node(1), "lacks a copy", 1, 50'000);
    EXPECT_TRUE(put.has_value());
    EXPECT_EQ(degraded(cluster), 1U);
    cluster->network.trouble = nullptr;
    co_await cluster->sleep_ms(15'000);
    EXPECT_EQ(degraded(cluster), 0U);
    EXPECT_GT(reconciler_of(cluster->node(3)).report().moving.blobs, 0U) << "or it shows nothing";
}
TEST(Urgent, DegradedWritesWaitForNoWalk) {
    run_reconciling({.nodes = 4, .reconcile_interval_ms = 1000}, waits_for_no_walk);
}

// With a node down, one object can afford to lose no other copy.
Task<void> the_weakest_first(SimCluster* cluster) {
    co_await cluster->lay(1, 3, {1, 2, 3, 4});
    refuse_slices_for(cluster, {4});
    for (std::uint64_t i = 0; i < 40; ++i) {
        auto put = co_await put_on(cluster->node(1), "lacks one " + std::to_string(i), i, 5'000);
        EXPECT_TRUE(put.has_value());
        co_await cluster->sleep_ms(15'000);  // until the node is tried again
    }
    refuse_slices_for(cluster, {3, 4});
    auto put = co_await put_on(cluster->node(1), "lacks two", 77, 5'000);
    EXPECT_TRUE(put.has_value());
    EXPECT_EQ(degraded(cluster), 41U);
    cluster->network.forget();
    cluster->network.take_down(2);
    std::vector<base::BlobId> order;
    cluster->network.tamper_request = [&order](const Traffic& traffic, std::string& payload) {
        if (traffic.from != node_id(4) || traffic.what != objects::RemoteMethod::kReadSlice) return;
        order.push_back(objects::decode_read(payload)->shard.blob);
    };
    co_await reconcile_on(cluster->node(4));
    EXPECT_GE(order.size(), 41U);
    const auto blobs = blobs_of(view_of(cluster));
    const auto left = std::ranges::find_if(  // node 3 has not fetched it yet
        blobs, [](const meta::BlobEntry& entry) { return entry.blob.missing() != 0; });
    EXPECT_TRUE(left != blobs.end() && !order.empty() && order.front() == left->id);
}
TEST(Urgent, TheWeakestComeFirst) { run_reconciling({.nodes = 4}, the_weakest_first); }

}  // namespace
}  // namespace hamster::reconcile
