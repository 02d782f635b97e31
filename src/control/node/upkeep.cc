#include "node/upkeep.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "node/failed_disk.h"
#include "node/spares.h"

namespace hamster::node {

using runtime::Task;

namespace {

constexpr runtime::Micros kSparesEvery = std::chrono::minutes(1);
constexpr runtime::Micros kIndexCheckInterval = std::chrono::seconds(10);
// A single-node cluster serves nothing while it rebuilds its index. If that may take more than
// minutes, the operator chooses the time.
constexpr std::uint64_t kMostRebuiltAloneBytes = 16ULL << 30;

jobs::Step keep_spares(admin::Backend* node) {
    co_await refresh_spares(&node->control->disk);
    co_return jobs::Next::idle();
}

Task<bool> may_rebuild_index(admin::Backend* node) {
    if (node->cluster->roster().nodes().size() <= 1) {
        // On a dead disk the node could not start again, and no other would report its alarms.
        const auto written = co_await make_trial_write(&node->control->disk);
        if (!written) co_return false;
        const shards::Stats stats = node->disks->sums().stats;
        co_return std::min(stats.live_bytes, stats.shards * shards::kSliceBytes) <=
            kMostRebuiltAloneBytes;
    }
    // The rebuild takes the node out of service, so a member needs a yes of `hamster can-stop`, the
    // leader's permission, like any restart.
    proto::CanStopRequest asked;
    asked.set_node_id(std::string(node->facts.node.view()));
    const auto judged = co_await node->cluster->controller().can_stop(std::move(asked));
    co_return judged && judged->yes();
}

jobs::Step watch_index(admin::Backend* node, std::function<void()> on_damage) {
    if (!node->disks->sums().stats.is_index_damaged) co_return jobs::Next::idle();
    const bool may = co_await may_rebuild_index(node);
    if (may && node->state == admin::State::kServing) on_damage();
    co_return jobs::Next::waits_for("a restart of this node");
}

}  // namespace

void start_upkeep(admin::Backend* node, jobs::Group* group,
                  std::function<void()> on_damaged_index) {
    group->add({.name = "spares",
                .is_chore = true,
                .every = kSparesEvery,
                .first_after = kSparesEvery,
                .step = [node](jobs::Job*) { return keep_spares(node); }});
    if (!on_damaged_index) return;
    group->add({.name = "shard-index",
                .is_chore = true,
                .every = kIndexCheckInterval,
                .first_after = kIndexCheckInterval,
                .step = [node, call = std::move(on_damaged_index)](jobs::Job*) {
                    return watch_index(node, call);
                }});
}

}  // namespace hamster::node
