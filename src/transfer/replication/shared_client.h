// The client of all links to a second site. There is one link for each bucket: with a client each,
// they would take all connections of that site. The loop of the context.
#pragma once

#include <cstddef>
#include <memory>

#include "runtime/sync.h"
#include "transfer/replication/link_connection.h"

namespace hamster::transfer {

class SharedClient {
  public:
    SharedClient(const Options& options, proto::Remote remote);

    // For LinkConnection. This outlives the destination, which sends when it has its turn.
    runtime::Task<LinkConnection::Opened> open(LinkParts parts);

    void join() { ++senders_; }
    // Before a sender stops. The last one breaks off all requests, and nobody may join then.
    void leave();
    [[nodiscard]] bool serves(const proto::Remote& remote) const;

  private:
    proto::Remote remote_;
    std::unique_ptr<s3client::Client> client_;
    runtime::Semaphore greetings_;  // they do not wait for long bodies
    runtime::Semaphore sends_;
    std::size_t senders_ = 0;
};

}  // namespace hamster::transfer
