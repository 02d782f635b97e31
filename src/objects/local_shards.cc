#include "objects/local_shards.h"

#include <utility>

#include "base/log.h"

namespace hamster::objects {

using runtime::Task;

Task<std::vector<Holding>> LocalShards::look_up(std::vector<shards::ShardId> shards) {
    auto work = [&shards, store = node_->shards] {
        std::vector<Holding> holdings;
        holdings.reserve(shards.size());
        for (const shards::ShardId& shard : shards) {
            const auto found = store->find(shard);
            holdings.push_back(found && *found ? Holding::kWhole : Holding::kNone);
        }
        return holdings;
    };
    std::vector<Holding> holdings =
        co_await runtime::run_blocking(&node_->control->pool, std::move(work));
    for (std::size_t i = 0; i < shards.size(); ++i) {
        holdings[i] = repair().holding_of(shards[i], holdings[i]);
    }
    co_return holdings;
}

Task<Result<void>> LocalShards::restore(BlobPlace blob, base::Slot slot) {
    auto pull = repair().pull(std::move(blob), slot);
    return runtime::run_on(node_->control->executor, std::move(pull));
}

// A shard that is whole goes only if no metadata names it: whoever asks may be confused.
Task<Result<void>> LocalShards::remove_unnamed(shards::ShardId shard) {
    CO_TRY_ASSIGN(const auto found, node_->shards->find(shard));
    if (!found) co_return Result<void>{};
    auto viewed = co_await node_->metadata->view();
    CO_TRY_ASSIGN(const meta::View view, viewed);
    CO_TRY_ASSIGN(const bool is_known, view.knows_blob(shard.blob));
    if (is_known) co_return fail(Code::kConflict, "the blob was committed");
    std::vector<shards::ShardId> ids;
    ids.push_back(shard);
    auto removed = co_await node_->shards->remove(std::move(ids));
    co_return removed;
}

Task<void> LocalShards::discard(shards::ShardId shard) {
    auto removed = co_await remove_unnamed(shard);
    if (!removed) {  // the orphan scan will find it
        LOG_WARN("objects", "discard of blob {}: {}", shard.blob.hex(), removed.error().context);
    }
}

}  // namespace hamster::objects
