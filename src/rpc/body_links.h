// The connections of the lane for bodies. Each belongs to one I/O loop, so that a slice is read,
// encrypted and sent by one thread, and the control loop never sees it.
//
// - Peers dials, accepts and greets them like all others, on the control loop. So who is trusted is
//   decided in one place. They come here afterwards.
// - They only make things faster. Where a loop has none, the caller takes the bulk lane: to an
//   older release, until the dial is done, and when there are too many.
// - Where there is no room for one from each loop to each node, every node gets an equal share, and
//   the loops that have them carry the slices of the others.
// - Requests go from the side that dialled. It closes the connection when it has long had none.
#pragma once

#include <atomic>
#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "base/parcel.h"
#include "rpc/connection.h"
#include "rpc/peers.h"

namespace hamster::rpc {

class BodyLinks {
  public:
    // As Handler::on_parcel(), on any of the loops.
    using Answerer =
        std::function<runtime::Task<Result<base::Parcel>>(base::NodeId, Method, base::Parcel)>;
    // A loop that has no connection to a node asks for one no more often.
    static constexpr runtime::Micros kDialEvery = std::chrono::seconds(2);

    // On the loop of `peers`, which is `control`, as all that does not say otherwise. `most`:
    // connections in each direction, on all loops together.
    BodyLinks(runtime::World* control, Peers* peers, const std::vector<runtime::World*>& io,
              std::size_t most, Answerer answerer);
    BodyLinks(const BodyLinks&) = delete;
    BodyLinks& operator=(const BodyLinks&) = delete;
    ~BodyLinks();

    // The loop on which `loop` shall ask this node. Null: on itself. Any loop.
    [[nodiscard]] const runtime::Executor* carrier(const runtime::Executor& loop,
                                                   base::NodeId node) const;
    // The connection of the calling loop to a node. Null: there is none yet. Any loop.
    std::shared_ptr<Connection> find(const runtime::Executor& loop, base::NodeId node);
    [[nodiscard]] std::size_t loops() const { return loops_.size(); }
    // In both directions. Any loop.
    [[nodiscard]] std::size_t connections() const { return dialled_.load() + accepted_.load(); }

    // As those of Peers, and after them: then no connection is on its way here.
    void forget(base::NodeId node);
    void replace_all();
    runtime::Task<void> stop();

  private:
    class Inbox;
    class Loop;
    void dial(Loop* loop, base::NodeId node);
    void dial_next(base::NodeId node);
    void take_accepted(Greeted greeted);
    void hand_to(Loop* loop, Greeted greeted);

    std::shared_ptr<Inbox> inbox_;  // of the control loop
    Peers* peers_;
    const std::size_t most_;
    const Answerer answerer_;
    std::vector<std::unique_ptr<Loop>> loops_;
    std::map<base::NodeId, std::size_t> turns_;  // the loop for the next one that a node dials
    std::map<base::NodeId, std::deque<Loop*>> dials_;  // the first one is under way
    std::size_t first_turn_ = 0;
    bool is_stopping_ = false;
    std::atomic<std::size_t> carriers_;  // for each node: from 1 to all loops
    std::atomic<std::size_t> dialled_{0};
    std::atomic<std::size_t> accepted_{0};
};

}  // namespace hamster::rpc
