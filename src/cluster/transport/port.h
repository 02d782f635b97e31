// Listens on the cluster port, and tells connections of members from those of nodes that want to
// join. Control loop.
#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <string>

#include "cluster/membership/join_server.h"
#include "cluster/transport/links.h"
#include "runtime/sync.h"
#include "runtime/world.h"

namespace hamster::cluster {

class Port {
  public:
    // `links` and `join_server` outlive it.
    Port(runtime::World* control, Links* links, JoinServer* join_server)
        : control_(control), links_(links), join_server_(join_server) {}

    Result<void> open(const std::string& address);
    runtime::Task<void> stop();

  private:
    runtime::Task<void> accept_loop();
    runtime::Task<void> greet(rpc::StreamPtr stream);

    runtime::World* control_;
    Links* links_;
    JoinServer* join_server_;
    std::unique_ptr<runtime::Listener> listener_;
    std::deque<runtime::Stream*> greeting_;  // whose other end is not known yet, by age
    std::size_t joining_ = 0;
    bool stopping_ = false;
    runtime::Gate gate_;
};

}  // namespace hamster::cluster
