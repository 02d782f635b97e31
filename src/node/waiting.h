// A start that waits for other nodes: it says why, in the log and to whoever asks, and can be
// stopped. Only for node/. Control loop.
#pragma once

#include <string>

#include "admin/http_server.h"
#include "node/node.h"

namespace hamster::node {

// As the handler of an admin address or a control socket it says: alive, but not ready.
class Waiting final : public admin::HttpHandler {
  public:
    // The pointers outlive it.
    Waiting(runtime::World* control, const Options* options)
        : control_(control), options_(options), said_at_(control->clock.now()) {}

    // kClosed: the node is to stop.
    runtime::Task<Result<void>> pause(std::string why, runtime::Micros time, Reason reason = {});

    runtime::Task<admin::HttpAnswer> handle(admin::HttpRequest request) override;

  private:
    void say(std::string why, Reason reason);

    runtime::World* control_;
    const Options* options_;
    std::string why_ = "asking the peers";
    std::string said_;  // in the log
    runtime::Time said_at_;
};

// The error names -admin.
Result<std::unique_ptr<runtime::Listener>> listen_for_admin(runtime::World* control,
                                                            const std::string& address);

}  // namespace hamster::node
