#include "objects/peers/shard_client.h"

#include <algorithm>
#include <iterator>
#include <span>

#include "base/log.h"

namespace hamster::objects {

using runtime::Task;

namespace {

// What became of a read elsewhere, for whoever reads here. What the holder says about the slice
// itself is true here as well; whatever else goes wrong means: not now.
std::unexpected<Error> explain(const base::NodeId& holder, Error error) {
    switch (error.code) {
        case Code::kNotFound:
        case Code::kCorrupt:
        case Code::kIo:
            return fail(std::move(error), "node " + holder.hex());
        default:
            return fail(Code::kUnavailable, "the data is on node " + holder.hex() +
                                                ", which does not give it now: " + error.context);
    }
}

std::unexpected<Error> unwanted() {
    return fail(Code::kUnavailable, "nobody waits for it any more");
}

}  // namespace

ShardClient::ShardClient(const LocalNode* node, LocalShards* local, LoopStates* loops,
                         base::Metrics* metrics)
    : node_(node),
      local_(local),
      loops_(loops),
      remote_slices_(
          metrics->counter("hamster_remote_slices_total", "Slices fetched from other nodes")),
      remote_failures_(metrics->counter("hamster_remote_slice_failures_total",
                                        "Slices that could not be fetched from other nodes")) {}

// First come, first served. Requests of one body overtake each other only when their way changes.
Task<Result<base::Parcel>> ShardClient::ask(base::NodeId node, RemoteMethod what,
                                            base::Parcel request, std::size_t weight,
                                            Cancelled cancelled) {
    Remote* const remote = node_->options.remote;
    if (remote == nullptr) co_return fail(Code::kUnavailable, "this node reaches no others");
    LoopState* const loop = loops_->of(co_await runtime::asio::this_coro::executor);
    const std::size_t share = std::max(kLeastWindowBytes, kWindowBytes / remote->direct_loops());
    runtime::Semaphore& window = loop->windows.try_emplace({node, what}, share).first->second;
    weight = std::clamp(weight, kLeastRequest, share);
    co_await window.acquire(weight);
    Result<base::Parcel> answer;
    if (cancelled && cancelled->load()) {
        answer = unwanted();
    } else if (auto direct = remote->call_directly(loop->executor, node, what, &request)) {
        answer = co_await std::move(*direct);
    } else {
        auto task = ask_here(node, what, base::joined(std::move(request)), weight, cancelled);
        auto whole = co_await runtime::run_on(node_->control->executor, std::move(task));
        answer = base::as_parcel(std::move(whole));
    }
    window.release(weight);
    co_return answer;
}

Task<Result<std::string>> ShardClient::ask_here(base::NodeId node, RemoteMethod what,
                                                std::string payload, std::size_t weight,
                                                Cancelled cancelled) {
    runtime::Semaphore& window = windows_.try_emplace({node, what}, kWindowBytes).first->second;
    co_await window.acquire(weight);
    Result<std::string> answer = unwanted();
    if (!cancelled || !cancelled->load()) {
        answer = co_await node_->options.remote->call(node, what, std::move(payload));
    }
    window.release(weight);
    co_return answer;
}

Task<Result<void>> ShardClient::write_remote(base::NodeId node, base::Parcel request,
                                             Cancelled cancelled) {
    const std::size_t weight = request.size();
    auto answer = co_await ask(node, RemoteMethod::kPutSlice, std::move(request), weight,
                               std::move(cancelled));
    CO_TRY(answer);
    co_return Result<void>{};
}

Task<Result<base::Buffer>> ShardClient::read_remote(base::NodeId node, SliceAddress address,
                                                    std::uint32_t length) {
    base::Parcel request{.head = encode_read(address)};
    auto answer = co_await ask(node, RemoteMethod::kReadSlice, std::move(request), length, nullptr);
    if (!answer) {
        remote_failures_.add();
        co_return explain(node, std::move(answer).error());
    }
    Result<base::Buffer> slice = verify_slice(address, std::move(*answer));
    if (slice && slice->size() != length) {
        slice = fail(Code::kCorrupt, "a slice does not have the length its blob says");
    }
    if (!slice) {
        remote_failures_.add();
        LOG_ERROR("objects", "blob {} slot {} stripe {} from node {}: {}", address.shard.blob.hex(),
                  address.shard.slot.value, address.stripe, node.hex(), slice.error().context);
        co_return explain(node, slice.error());
    }
    remote_slices_.add();
    co_return slice;
}

Task<void> ShardClient::abandon_at(base::NodeId node, shards::ShardId shard) {
    if (node_->options.remote == nullptr) co_return;
    auto answer =
        co_await node_->options.remote->call(node, RemoteMethod::kAbandon, encode_abandon(shard));
    if (!answer) {  // a write that goes silent is given up there, and an orphan found
        LOG_INFO("objects", "blob {} slot {} is not given up on node {}: {}", shard.blob.hex(),
                 shard.slot.value, node.hex(), answer.error().context);
    }
}

// Not heard, or not known there any more: the next slice meets the same.
Task<void> ShardClient::keep_writing_at(base::NodeId node, shards::ShardId shard) {
    if (node_->options.remote == nullptr) co_return;
    (void)co_await node_->options.remote->call(node, RemoteMethod::kKeepWriting,
                                               encode_abandon(shard));
}

// Makes a node have a shard that was just written elsewhere.
Task<bool> ShardClient::pull_to(base::NodeId node, PullOrder order) {
    Result<void> pulled;
    const base::BlobId blob = order.blob.blob;
    const std::uint32_t slot = order.slot.value;
    if (node_->is_self(node)) {
        pulled = co_await local_->restore(std::move(order.blob), order.slot);
    } else if (node_->options.remote == nullptr) {
        pulled = fail(Code::kUnavailable, "this node reaches no others");
    } else {
        auto answer =
            co_await node_->options.remote->call(node, RemoteMethod::kPull, encode_pull(order));
        if (!answer) pulled = std::unexpected(std::move(answer).error());
    }
    if (!pulled) {
        LOG_WARN("objects", "slot {} of blob {} is not on its new node {} yet: {}", slot,
                 blob.hex(), node.hex(), pulled.error().context);
    }
    co_return pulled.has_value();
}

// Older releases do not say what they have: it is what the metadata says, as far as anybody knows.
Task<std::vector<Holding>> ShardClient::look_up_at(base::NodeId node,
                                                   std::vector<shards::ShardId> shards) {
    if (node_->is_self(node)) {
        auto here = co_await local_->look_up(std::move(shards));
        co_return here;
    }
    std::vector<Holding> all;
    while (all.size() < shards.size()) {
        const std::size_t some = std::min(shards.size() - all.size(), kMaxLookedUp);
        Result<std::vector<Holding>> told = fail(Code::kUnavailable, "the node is down");
        if (node_->is_up(node)) {
            std::string request = encode_look_up(std::span(shards).subspan(all.size(), some));
            auto answer = co_await node_->options.remote->call(node, RemoteMethod::kLookUp,
                                                               std::move(request));
            told = answer ? decode_holdings(*answer, some)
                          : std::unexpected(std::move(answer).error());
        }
        if (told) {
            std::ranges::copy(*told, std::back_inserter(all));
            continue;
        }
        const bool is_old = told.error().code == Code::kUnsupported;
        all.insert(all.end(), some, is_old ? Holding::kWhole : Holding::kUnknown);
    }
    co_return all;
}

}  // namespace hamster::objects
