// The HTTP handler for monitoring on the admin address: /metrics in Prometheus's format, /healthz
// (liveness) and /readyz (readiness). Requests are not authenticated, so nothing here changes
// anything or shows a secret. Runs on the control loop, also while the node is still starting.
#pragma once

#include "admin/backend.h"
#include "admin/http_server.h"

namespace hamster::admin {

class MonitoringHandler final : public HttpHandler {
  public:
    explicit MonitoringHandler(Backend* node) : node_(node) {}
    runtime::Task<HttpResponse> handle(HttpRequest request) override;

  private:
    runtime::Task<HttpResponse> metrics();
    HttpResponse health();
    HttpResponse ready();

    Backend* node_;
};

}  // namespace hamster::admin
