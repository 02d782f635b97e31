#include "node/free_space_cache.h"

#include <chrono>

#include "admin/call.h"
#include "admin/ops/cluster_status.h"

namespace hamster::node {

using runtime::Task;

Task<std::optional<std::uint64_t>> FreeSpaceCache::bytes_that_fit() {
    return runtime::run_on(node_->control->executor, recent_estimate());
}

Task<std::optional<std::uint64_t>> FreeSpaceCache::recent_estimate() {
    if (is_asking_) {
        co_await has_answer_.wait();
    } else if (node_->control->clock.now() >= expires_at_) {
        co_await ask_leader();
    }
    co_return estimate_;
}

Task<void> FreeSpaceCache::ask_leader() {
    is_asking_ = true;
    const admin::ClusterCall parts(node_);
    const admin::ClusterStatus status = co_await admin::cluster_status_for_alarms(&parts);
    estimate_ = status.view && status.view->layout ? status.view->layout->fits_bytes : std::nullopt;
    // A client's retry should not get the same failure.
    const runtime::Micros kept = std::chrono::milliseconds(estimate_ ? 10'000 : 200);
    expires_at_ = node_->control->clock.now() + kept;
    is_asking_ = false;
    has_answer_.notify_all();
}

}  // namespace hamster::node
