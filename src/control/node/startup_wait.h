// Helps a node that has to wait during its start, for example for peers or disks. It sleeps between
// attempts, ends the sleep when the node is asked to stop, and reports the reason for waiting in
// the log, through Options::on_waiting and over HTTP. Internal to node/. Runs on the control event
// loop.
#pragma once

#include <optional>
#include <string>

#include "admin/http_server.h"
#include "node/node.h"

namespace hamster::node {

// As the HTTP handler of an admin address or a control socket, it reports "alive, but not ready".
class StartupWait final : public admin::HttpHandler {
  public:
    // The pointers outlive it.
    StartupWait(runtime::World* control, const Options* options)
        : control_(control), options_(options), last_logged_at_(control->clock.now()) {}

    // Reports `why`, unless it is empty, and sleeps for `time`. Returns kClosed if the node is
    // asked to stop.
    runtime::Task<Result<void>> pause(std::string why, runtime::Micros time, Reason reason = {});

    runtime::Task<admin::HttpResponse> handle(admin::HttpRequest request) override;
    [[nodiscard]] std::optional<admin::HttpResponse> refusal_at(
        std::string_view path) const override;

  private:
    void say(std::string why, Reason reason);

    runtime::World* control_;
    const Options* options_;
    std::string why_ = "asking the peers";
    Reason reason_{};
    std::string last_logged_;  // the reason that was logged last
    runtime::Time last_logged_at_;
};

// Binds the admin address. An error names the flag -admin.
Result<std::unique_ptr<runtime::Listener>> listen_for_admin(runtime::World* control,
                                                            const std::string& address);

}  // namespace hamster::node
