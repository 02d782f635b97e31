// The request handler of the control socket, through which the `hamster` command administers the
// local node. It serves the admin operations (operation.h) as JSON over HTTP, and also /healthz and
// /readyz for `hamster health`.
//
// The socket is a Unix socket in the data directory with mode 0600, and `HttpServer` serves only
// root and the node's own user there. These have every permission. Each change is logged with its
// caller (change_log.h). Runs on the control event loop.
#pragma once

#include <string>
#include <string_view>

#include "admin/fields.h"
#include "admin/http_server.h"
#include "admin/operation.h"

namespace hamster::admin {

// The JSON body of every error response, here and in the admin API.
struct Failure {
    std::string error;
    std::string message;
    std::string reason{};
    Fields fields() {
        return {{"error", &error,
                 "A code for programs. The manual's page on the admin API lists the codes of each "
                 "status."},
                {"message", &message, "For people: what was wrong, and what to do.", kRequired},
                {"reason", &reason,
                 "Why a node waits instead of starting, such as `too_few_disks`.", kIfSet}};
    }
};

class ControlSocketHandler final : public HttpHandler {
  public:
    explicit ControlSocketHandler(Backend* node) : node_(node) {}
    runtime::Task<HttpResponse> handle(HttpRequest request) override;
    [[nodiscard]] std::size_t max_body_bytes(std::string_view path) const override;

  private:
    Backend* node_;
};

}  // namespace hamster::admin
