#include "reconcile/context.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "reconcile/expected_shards.h"

namespace hamster::reconcile {

runtime::Task<Result<proto::Answer>> ReconcileContext::commit(proto::Command command) const {
    auto answer = co_await metadata->propose(std::move(command));
    if (!answer || answer->status() == proto::Answer::OK) co_return answer;
    co_return fail(Code::kConflict, "a command was refused: " + answer->detail());
}

Result<jobs::Next> ReconcileContext::wait_or_fail(Error error) const {
    if (error.code == Code::kNoSpace) return jobs::Next::waits_for("space on a full disk");
    const bool lacks_answer = error.code == Code::kUnavailable || error.code == Code::kTimeout ||
                              error.code == Code::kUnknownOutcome;
    if (lacks_answer && is_shared() && nodes_up() <= node->options.remote->others().size()) {
        return jobs::Next::waits_for("a node that is down");
    }
    return std::unexpected(std::move(error));
}

Result<bool> ReconcileContext::needs(const meta::View& view, const shards::ShardId& shard) const {
    TRY_ASSIGN(const auto blob, view.blob(shard.blob));
    if (!blob) return false;
    if (meta::is_accepted_as_lost(*blob)) return true;  // its slots have settled without it
    TRY_ASSIGN(const proto::Layout layout, view.layout());
    // Without a layout a blob lies where it was taken in.
    if (layout.version() == 0 || node->options.self.is_zero()) return true;
    TRY_ASSIGN(const auto places, view.places(base::partition_of(shard.blob)));
    return is_needed_at(node->options.self, shard.slot, *blob, places, node->options.founder);
}

bool ReconcileContext::is_overload_at(const objects::BlobPlace& blob) const {
    return overload().is_here() || std::ranges::any_of(blob.shards, [this](const auto& shard) {
               return overload().is_at(shard.node);
           });
}

std::size_t ReconcileContext::nodes_up() const {
    if (node->options.remote == nullptr) return 1;
    const std::vector<base::NodeId> others = node->options.remote->others();
    return 1 + static_cast<std::size_t>(std::ranges::count_if(
                   others, [this](const base::NodeId& other) { return is_up(other); }));
}

Result<bool> ReconcileContext::is_first_up(const meta::View& view) const {
    TRY_ASSIGN(const auto nodes, view.nodes());
    for (const proto::Node& member : nodes) {
        const auto id = base::NodeId::from_bytes(member.node_id());
        if (id && is_up(*id)) return is_self(*id);
    }
    return true;
}

bool ReconcileContext::is_read(const base::BlobId& blob) const {
    return data_path->reader().is_pinned(blob) ||
           (is_shared() && data_path->server().is_kept(blob));
}

}  // namespace hamster::reconcile
