// Where the control API listens. A node with several disks also listens on none of them, so that
// the verbs reach it when -data-dir is dead. Control loop.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>

#include "admin/http_server.h"
#include "node/node.h"

namespace hamster::node {

class ControlSockets {
  public:
    // The pointers outlive it.
    ControlSockets(runtime::World* control, const Options* options, admin::HttpHandler* handler)
        : control_(control), options_(options), handler_(handler) {}

    // Listens where it does not yet. Serving goes on without a socket: only the verbs are lost.
    void open();
    // From here on it follows the disks. The group is stopped before stop().
    void follow(jobs::Group* group);
    runtime::Task<void> stop();

  private:
    [[nodiscard]] std::set<std::string> wanted();
    jobs::Step look();

    runtime::World* control_;
    const Options* options_;
    admin::HttpHandler* handler_;
    std::map<std::string, std::string> spares_;                          // by path
    std::map<std::string, std::unique_ptr<admin::HttpServer>> servers_;  // by address
};

}  // namespace hamster::node
