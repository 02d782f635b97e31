#include "node/upkeep.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "node/spares.h"

namespace hamster::node {

using runtime::Task;

namespace {

constexpr std::uint64_t kSparesEveryMs = 60'000;
constexpr std::uint64_t kIndexLookEveryMs = 10'000;
// A node alone serves nothing while it rebuilds. If that may take more than minutes, its operator
// chooses the time.
constexpr std::uint64_t kMostRebuiltAloneBytes = 16ULL << 30;

Task<void> keep_spares(admin::Backend* node) {
    for (bool go_on = true; go_on;) {
        go_on = co_await node->data_path->node().pause(kSparesEveryMs);
        co_await refresh_spares(&node->control->disk);
    }
}

Task<bool> may_rebuild_index(admin::Backend* node) {
    if (node->cluster->roster().nodes().size() <= 1) {
        const shards::Stats stats = node->shards->stats();
        co_return std::min(stats.live_bytes, stats.shards * shards::kSliceBytes) <=
            kMostRebuiltAloneBytes;
    }
    proto::CanStopRequest asked;
    asked.set_node_id(std::string(node->facts.node.view()));
    const auto judged = co_await node->cluster->keeper().can_stop(std::move(asked));
    co_return judged && judged->yes();
}

Task<void> watch_index(admin::Backend* node, std::function<void()> on_damage) {
    while (true) {
        const bool go_on = co_await node->data_path->node().pause(kIndexLookEveryMs);
        if (!go_on || node->state != admin::State::kServing) co_return;
        if (!node->shards->stats().is_index_damaged) continue;
        const bool may = co_await may_rebuild_index(node);
        if (may && node->state == admin::State::kServing) on_damage();
    }
}

}  // namespace

void start_upkeep(admin::Backend* node, std::function<void()> on_damaged_index) {
    runtime::Gate& gate = node->data_path->node().background();
    runtime::spawn(node->control->executor, gate, "spares", keep_spares(node));
    if (!on_damaged_index) return;
    runtime::spawn(node->control->executor, gate, "shard index",
                   watch_index(node, std::move(on_damaged_index)));
}

}  // namespace hamster::node
