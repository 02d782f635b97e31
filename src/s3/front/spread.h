// Spreads the connections to one address evenly over the I/O loops. The kernel picks the loop that
// accepts by a hash: four clients of large objects could all end up on one core. Any loop.
#pragma once

#include <atomic>
#include <cstddef>
#include <deque>

namespace hamster::s3 {

class Server;

class Spread {
  public:
    struct Seat {
        explicit Seat(Server* of) : server(of) {}
        Server* const server;
        std::atomic<std::size_t> connections{0};  // with those on their way to it
    };

    // Before any server accepts.
    Seat* add(Server* server) { return &seats_.emplace_back(server); }

    // Who is to serve a connection that `own` has accepted; it is counted there. Among many
    // connections a small difference is not worth the way to another loop.
    Seat* choose(Seat* own) {
        const std::size_t here = own->connections.load();
        std::size_t least = here - here / 8;
        Seat* chosen = own;
        for (Seat& seat : seats_) {
            const std::size_t there = seat.connections.load();
            if (there >= least) continue;
            least = there;
            chosen = &seat;
        }
        ++chosen->connections;
        return chosen;
    }

  private:
    std::deque<Seat> seats_;
};

}  // namespace hamster::s3
