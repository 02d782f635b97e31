// Balances the connections to one listening address over the I/O loops. The kernel picks the
// accepting loop by a hash, so four clients of large objects could all end up on one core. Each
// loop's Server asks choose() which loop should serve a connection that it has accepted. choose()
// may be called on any loop.
#pragma once

#include <atomic>
#include <cstddef>
#include <deque>

namespace hamster::s3 {

class Server;

class ConnectionBalancer {
  public:
    // One loop's server and its number of connections.
    struct LoopLoad {
        explicit LoopLoad(Server* of) : server(of) {}
        Server* const server;
        std::atomic<std::size_t> connections{0};  // including those being handed over to it
    };

    // Registers a server. Call before any server accepts.
    LoopLoad* add(Server* server) { return &loops_.emplace_back(server); }

    // Returns the loop that is to serve a connection accepted by `own`, and counts the connection
    // there. A difference of up to an eighth is not worth the hand-over to another loop.
    LoopLoad* choose(LoopLoad* own) {
        const std::size_t here = own->connections.load();
        std::size_t least = here - here / 8;
        LoopLoad* chosen = own;
        for (LoopLoad& seat : loops_) {
            const std::size_t there = seat.connections.load();
            if (there >= least) continue;
            least = there;
            chosen = &seat;
        }
        ++chosen->connections;
        return chosen;
    }

  private:
    std::deque<LoopLoad> loops_;
};

}  // namespace hamster::s3
