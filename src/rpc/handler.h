// What nodes say to each other through rpc, and what a node does with what it hears.
#pragma once

#include <cstdint>
#include <string>

#include "base/ids.h"
#include "base/parcel.h"
#include "base/result.h"
#include "runtime/task.h"

namespace hamster::rpc {

// What a request asks for. The rooms above give the numbers their names; a number is never reused.
enum class Method : std::uint16_t {};

// Two connections to each peer, so that a bulky answer never delays a heartbeat. Slices go by
// further ones, where both sides speak kBodiesVersion: body_links.h.
enum class Lane : std::uint8_t { kControl = 1, kBulk = 2, kBodies = 3 };
inline constexpr std::uint16_t kBodiesVersion = 2;

struct Hello;

// Called on the loop of the connections. Outlives them.
class Handler {
  public:
    virtual ~Handler() = default;
    // Answers a request of a verified peer: the payload of the answer, at most kMaxPayload, or an
    // error, whose code and (shortened) context the peer gets. Must end by itself in bounded time:
    // stop() waits for it.
    virtual runtime::Task<Result<std::string>> on_call(base::NodeId from, Method method,
                                                       std::string payload) = 0;
    // The same on the lane for bodies. A body is at most kMaxBody.
    virtual runtime::Task<Result<base::Parcel>> on_parcel(base::NodeId /*from*/, Method /*method*/,
                                                          base::Parcel /*parcel*/) {
        co_return fail(Code::kUnsupported, "no bodies are taken here");
    }
    // A one-way message; may have been lost or, between two connections, overtaken. Must not wait.
    virtual void on_post(base::NodeId from, Method method, std::string payload) = 0;
    // May this node talk to us now? Asked at the beginning of each connection, for every request
    // and post it sends and for every one that we send to it.
    virtual bool admits(base::NodeId node) = 0;
    // A connection with the node is open, dialled by it or by us. Must not wait.
    virtual void on_met(base::NodeId /*node*/) {}
    // A connection with the node has ended, or could not be opened. Must not wait.
    virtual void on_cut(base::NodeId /*node*/) {}
    // An admitted node has greeted, in whichever epoch. Must not wait.
    virtual void on_greeting(const Hello& /*hello*/) {}
    // A node of another cluster has dialled us. What it says is not verified. Must not wait.
    virtual void on_stranger(const Hello& /*hello*/) {}
};

}  // namespace hamster::rpc
