// The RPC client and server of a node: all its connections to other nodes. There is one outgoing
// connection per peer and lane (traffic class; see handler.h), dialled on demand, plus the accepted
// connections. A "post" is a one-way message.
//
// - A call or post to a peer without a connection dials it, and is queued meanwhile, under the same
//   limits as on an open connection. If the dial fails, the calls fail with kUnavailable and the
//   posts are lost.
// - After one failure, the next call or post dials again at once. After a second one there is an
//   exponential backoff, during which calls and posts fail immediately. A connection that ends soon
//   after it was dialled counts as a failure. The backoff is skipped if the peer proves to be
//   alive, on the other lane or by dialling us.
// - After a failed dial, a connection that the peer has dialled is used while it is open. So a node
//   can reach a peer whose current address it does not know.
// - A node that Handler::admits() rejects is neither called nor served.
//
// Use it from one event loop.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "rpc/connection.h"
#include "rpc/handler.h"
#include "runtime/sync.h"
#include "runtime/world.h"

namespace hamster::rpc {

class Peers {
  public:
    // Connects to a node, transport security included. Must end in bounded time.
    using Dial = std::function<runtime::Task<Result<StreamPtr>>(base::NodeId, Lane)>;

    // What `endpoint` points to must outlive this.
    Peers(LocalEndpoint endpoint, Dial dial);
    Peers(const Peers&) = delete;
    Peers& operator=(const Peers&) = delete;
    ~Peers();

    // Completes exactly once; see connection.h. The request is queued by the time this returns, so
    // calls on one connection arrive in the order in which they were made. Fails with kDenied if
    // the peer is not admitted.
    runtime::Task<Result<std::string>> call(base::NodeId to, Lane lane, Method method,
                                            std::string payload, runtime::Time deadline);
    // Sends a one-way message, and never waits. Returns false if it was dropped locally, because
    // the queue is full or the peer is unreachable.
    bool post(base::NodeId to, Lane lane, Method method, std::string payload);
    // Closes every connection with a node at once, in both directions. Only Handler::admits() keeps
    // the node from reconnecting.
    void forget(base::NodeId node);
    // Makes all later calls dial new connections. The old ones are closed once they are idle, or
    // after kReplaceWithin.
    void replace_all();
    // Closes the old connections that are due. Call it periodically after replace_all().
    void end_replaced();
    static constexpr runtime::Micros kReplaceWithin = std::chrono::seconds(90);
    // Takes over a connection that was accepted.
    void serve(StreamPtr stream);
    // Sets the receiver of accepted connections for shard data. Until it is set, they are refused.
    void accept_bodies(BodyConnectionSink sink) { body_sink_ = std::move(sink); }
    // Makes one attempt to open a connection for shard data. Calls `sink` if that succeeds, and
    // then `on_end` in either case. Returns false, and calls neither, unless an open bulk
    // connection shows that the node supports that lane.
    bool dial_bodies(base::NodeId to, BodyConnectionSink sink,
                     std::function<void(Connection*)> on_end);
    // Closes all connections, and waits for all work in progress, including dials and handlers.
    // Call it once. Nothing is sent or served afterwards.
    runtime::Task<void> stop();

    // Returns the error that ended the last outgoing connection to the peer, until the next one is
    // open.
    [[nodiscard]] std::optional<Error> trouble(base::NodeId node, Lane lane) const;
    // Counts a connection that either side has dialled, because requests go both ways.
    [[nodiscard]] bool is_connected(base::NodeId node, Lane lane) const;
    // Counts incoming and outgoing connections, including those that are closing.
    [[nodiscard]] std::size_t connections() const { return live_.size(); }
    // Counts the nodes that were called on this lane, and not forgotten since.
    [[nodiscard]] std::size_t nodes(Lane lane) const;
    [[nodiscard]] const ConnectionLimits& limits() const { return endpoint_.limits; }

  private:
    using Address = std::pair<base::NodeId, Lane>;
    using ConnectionPtr = std::shared_ptr<Connection>;
    // The outgoing side towards one peer, on one lane.
    struct Link {
        ConnectionPtr connection;  // null: none yet
        runtime::Time dialled_at{};
        runtime::Time ended_at{};  // the last connection
        runtime::Time retry_at{};  // nothing is dialled before
        int failures = 0;          // in a row
        std::optional<Error> trouble;
    };

    [[nodiscard]] runtime::Time now() const { return endpoint_.world->clock.now(); }
    // Returns a connection to queue a message on, and dials one if necessary.
    Result<ConnectionPtr> reach(base::NodeId to, Lane lane);
    [[nodiscard]] bool is_dialled(base::NodeId node, Lane lane) const;  // by us, and open
    // Returns an open connection that the node has dialled, or null.
    [[nodiscard]] ConnectionPtr accepted_from(base::NodeId node, Lane lane) const;
    // Whether a connection with the node, on any lane and in either direction, has opened after
    // `since` and is still open.
    [[nodiscard]] bool has_appeared(base::NodeId node, runtime::Time since) const;
    void run(ConnectionPtr connection, runtime::Task<Result<StreamPtr>> stream);
    static runtime::Task<void> drive(Peers* peers, std::uint64_t serial, ConnectionPtr connection,
                                     runtime::Task<Result<StreamPtr>> stream);
    void ended(Connection* connection);
    runtime::Micros back_off(int failures);

    LocalEndpoint endpoint_;
    Dial dial_;
    BodyConnectionSink body_sink_;
    std::map<Address, Link> links_;
    std::map<std::uint64_t, ConnectionPtr> live_;  // by age: all whose run() has not ended
    struct Replaced {
        ConnectionPtr connection;
        runtime::Time until;
    };
    std::vector<Replaced> replaced_;
    std::uint64_t next_serial_ = 0;
    std::size_t accepted_ = 0;  // of live_
    bool stopping_ = false;
    runtime::Gate gate_;
};

}  // namespace hamster::rpc
