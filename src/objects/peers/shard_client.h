// Asks other nodes for something about shards; ShardServer answers there. A slice that comes back
// is verified before it is returned. Slices under way to or from one node are bounded by a window.
// Any loop, except where said.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/metrics.h"
#include "objects/local_node.h"
#include "objects/local_shards.h"
#include "objects/loop_state.h"
#include "objects/peers/exchange.h"
#include "runtime/sync.h"

namespace hamster::objects {

// What is on its way to one other node, or was asked of it, by requests of one kind: far below what
// a connection queues, so that nothing is refused for lack of room there. Bytes.
inline constexpr std::size_t kWindowBytes = 8UL << 20;
// Each loop has its share of it, and at least so much.
inline constexpr std::size_t kLeastWindowBytes = 1UL << 20;
// A request counts for so much at least, so that they do not become too many either.
inline constexpr std::size_t kLeastRequest = 16UL << 10;

using Cancelled = std::shared_ptr<const std::atomic<bool>>;

class ShardClient {
  public:
    ShardClient(const LocalNode* node, LocalShards* local, LoopStates* loops,
                base::Metrics* metrics);

    // Writes a slice there; `request` is of encode_write(). `cancelled` is looked at when its turn
    // comes.
    runtime::Task<Result<void>> write_remote(base::NodeId node, base::Parcel request,
                                             Cancelled cancelled);
    // A whole slice of `length` bytes. kNotFound: the node says that it has none; kUnavailable;
    // kCorrupt, kIo.
    runtime::Task<Result<base::Buffer>> read_remote(base::NodeId node, SliceAddress address,
                                                    std::uint32_t length);
    // Gives up a shard that nothing refers to. Best effort.
    runtime::Task<void> abandon_at(base::NodeId node, shards::ShardId shard);
    // Tells the node that the shard is still being written there.
    runtime::Task<void> keep_writing_at(base::NodeId node, shards::ShardId shard);
    // True: the node, which may be this one, has the shard now.
    runtime::Task<bool> pull_to(base::NodeId node, PullOrder order);
    // What the node, which may be this one, has of each. Control loop.
    runtime::Task<std::vector<Holding>> look_up_at(base::NodeId node,
                                                   std::vector<shards::ShardId> shards);

  private:
    // `weight`: bytes sent or asked for. `cancelled` may be null.
    runtime::Task<Result<base::Parcel>> ask(base::NodeId node, RemoteMethod what,
                                            base::Parcel request, std::size_t weight,
                                            Cancelled cancelled);
    runtime::Task<Result<std::string>> ask_here(base::NodeId node, RemoteMethod what,
                                                std::string payload, std::size_t weight,
                                                Cancelled cancelled);  // control loop

    const LocalNode* node_;
    LocalShards* local_;
    LoopStates* loops_;
    Windows windows_;  // of the connections of the control loop, and used there
    base::Counter& remote_slices_;
    base::Counter& remote_failures_;
};

}  // namespace hamster::objects
