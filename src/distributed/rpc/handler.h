// The server side of the RPC layer between nodes. The rpc module only moves opaque payloads; a node
// implements `Handler` to serve requests and one-way messages, to decide which peers may connect,
// and to learn when connections open and close. This file also defines method numbers and lanes
// (traffic classes), which callers need too.
#pragma once

#include <cstdint>
#include <string>

#include "base/ids.h"
#include "base/result.h"
#include "base/split_message.h"
#include "runtime/task.h"

namespace hamster::rpc {

// Identifies the kind of a request. Higher modules define the values. A number is never reused.
enum class Method : std::uint16_t {};

// The traffic class of a connection. A node has a control and a bulk connection to each peer, so
// that a large response never delays a heartbeat. Shard data uses additional connections (kBodies)
// if both sides support kBodiesVersion; see body_links.h.
enum class Lane : std::uint8_t { kControl = 1, kBulk = 2, kBodies = 3 };
inline constexpr std::uint16_t kBodiesVersion = 2;

struct Hello;

// Called on the event loop of the connections, and must outlive them.
class Handler {
  public:
    virtual ~Handler() = default;
    // Serves a request of an authenticated peer. Returns the payload of the response, at most
    // kMaxPayload, or an error, whose code and (truncated) context are sent to the peer. It must
    // finish in bounded time, because stop() waits for it.
    virtual runtime::Task<Result<std::string>> on_call(base::NodeId from, Method method,
                                                       std::string payload) = 0;
    // Like on_call(), for Lane::kBodies. The message has a small head and a body of shard data,
    // which is at most kMaxBody bytes.
    virtual runtime::Task<Result<base::SplitMessage>> on_call_with_body(
        base::NodeId /*from*/, Method /*method*/, base::SplitMessage /*parcel*/) {
        co_return fail(Code::kUnsupported, "no bodies are taken here");
    }
    // Receives a one-way message. Such messages may be lost, and may be reordered between two
    // connections. Must not block.
    virtual void on_post(base::NodeId from, Method method, std::string payload) = 0;
    // Whether this node may currently talk to us. Checked at the start of each connection, and for
    // every request and one-way message in either direction.
    virtual bool admits(base::NodeId node) = 0;
    // A connection with the node has opened, in either direction. Must not block.
    virtual void on_connected(base::NodeId /*node*/) {}
    // A connection with the node has ended, or could not be opened. Must not block.
    virtual void on_disconnected(base::NodeId /*node*/) {}
    // An admitted node has sent its Hello (the handshake message), even if its recovery epoch
    // differs from ours; see hello.h. Must not block.
    virtual void on_hello(const Hello& /*hello*/) {}
    // A node of another cluster has dialled us. Its Hello is not authenticated. Must not block.
    virtual void on_foreign_cluster(const Hello& /*hello*/) {}
};

}  // namespace hamster::rpc
