#include "objects/reconcile_context.h"

#include <algorithm>

#include "objects/expected_shards.h"

namespace hamster::objects {

namespace {
constexpr std::uint64_t kStopCheckMs = 200;  // how late stop() may be noticed
}

runtime::Task<bool> ReconcileContext::pause(std::uint64_t ms) const {
    while (ms > 0 && !is_stopping()) {
        const std::uint64_t nap = std::min(ms, kStopCheckMs);
        co_await control->clock.sleep(runtime::Micros(static_cast<std::int64_t>(nap * 1000)));
        ms -= nap;
    }
    co_return !is_stopping();
}

bool ReconcileContext::is_up(const base::NodeId& node) const {
    return is_self(node) || (options->remote != nullptr && options->remote->is_up(node));
}

Result<bool> ReconcileContext::needs(const meta::View& view, const shards::ShardId& shard) const {
    TRY_ASSIGN(const auto blob, view.blob(shard.blob));
    if (!blob) return false;
    if (meta::is_accepted_as_lost(*blob)) return true;  // its slots have settled without it
    TRY_ASSIGN(const proto::Layout layout, view.layout());
    if (layout.version() == 0 || options->self.is_zero()) return true;  // where it was taken in
    TRY_ASSIGN(const auto places, view.places(base::partition_of(shard.blob)));
    return is_needed_at(options->self, shard.slot, *blob, places, options->founder);
}

Result<bool> ReconcileContext::is_first_up(const meta::View& view) const {
    TRY_ASSIGN(const auto nodes, view.nodes());
    for (const proto::Node& node : nodes) {
        const auto id = base::NodeId::from_bytes(node.node_id());
        if (id && is_up(*id)) return is_self(*id);
    }
    return true;
}

bool ReconcileContext::is_shared() const {
    return options->remote != nullptr && options->remote->has_others();
}

bool ReconcileContext::is_read(const base::BlobId& blob) const {
    return pins->is_pinned(blob) || (is_shared() && kept->is_kept(blob, control->clock.now()));
}

}  // namespace hamster::objects
