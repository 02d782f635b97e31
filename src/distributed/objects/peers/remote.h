// The interface through which the data path sends requests about shards to other nodes, and the
// list of those requests. It keeps this module independent of the transport: the cluster module
// implements it. exchange.h encodes the payloads, and `ShardServer` handles them on the receiving
// node.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/ids.h"
#include "base/result.h"
#include "base/split_message.h"
#include "runtime/task.h"

namespace hamster::objects {

// These numbers are part of the wire format, and are never reused.
enum class RemoteMethod : std::uint16_t {
    kReadSlice = 1,  // bulk: an answer is as long as a slice
    kKeep = 2,
    kPutSlice = 3,  // bulk, as well
    kAbandon = 4,
    kPull = 5,  // answered when the shard is there: may take as long as copying it
    kRemove = 6,
    kKeepWriting = 7,
    kLookUp = 8,
};

class Remote {
  public:
    virtual ~Remote() = default;
    // False: no other node belongs to the cluster, so nobody else reads what lies here. Any loop.
    [[nodiscard]] virtual bool has_others() const { return true; }
    // The other members, as far as this node knows. Control loop.
    [[nodiscard]] virtual std::vector<base::NodeId> others() const = 0;
    // Whether the node responded at the last contact. Only a hint, for callers that have a choice.
    // Any loop.
    [[nodiscard]] virtual bool is_up(base::NodeId node) const = 0;
    // Sends a request, and returns the result of ShardServer::serve() on `holder`. Any loop may
    // call it, and resumes on its own. It must end in bounded time, with kUnavailable or kTimeout
    // if the node is unreachable.
    virtual runtime::Task<Result<std::string>> call(base::NodeId holder, RemoteMethod what,
                                                    std::string payload) = 0;
    // Like call() for kReadSlice and kPutSlice, without copies, over a connection of the caller's
    // own `loop`. Returns nullopt, and leaves `request` unchanged, if that loop has no such
    // connection now.
    virtual std::optional<runtime::Task<Result<base::SplitMessage>>> call_directly(
        const runtime::Executor& /*loop*/, base::NodeId /*holder*/, RemoteMethod /*what*/,
        base::SplitMessage* /*request*/) {
        return std::nullopt;
    }
    // The loop that has such a connection and should send for `loop`; null if there is none. Any
    // loop.
    [[nodiscard]] virtual const runtime::Executor* carrier(const runtime::Executor& /*loop*/,
                                                           base::NodeId /*holder*/) const {
        return nullptr;
    }
    // How many loops may have such connections. Any loop.
    [[nodiscard]] virtual std::size_t direct_loops() const { return 1; }
};

}  // namespace hamster::objects
