// The HTTP handler for monitoring on the admin address: /metrics in Prometheus's format, /healthz
// (liveness) and /readyz (readiness). Requests are not authenticated, so nothing here changes
// anything or shows a secret. Runs on the control loop, also while the node is still starting.
#pragma once

#include "admin/backend.h"
#include "admin/http_server.h"

namespace hamster::admin {

class Endpoints final : public HttpHandler {
  public:
    explicit Endpoints(Backend* node) : node_(node) {}
    runtime::Task<HttpAnswer> handle(HttpRequest request) override;

  private:
    runtime::Task<HttpAnswer> metrics();
    HttpAnswer health();
    HttpAnswer ready();

    Backend* node_;
};

}  // namespace hamster::admin
