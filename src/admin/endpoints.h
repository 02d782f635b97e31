// The admin address: /metrics, /healthz and /readyz. Anybody who can reach it gets an answer, so
// nothing here changes anything or shows a secret.
#pragma once

#include "admin/backend.h"
#include "admin/http_server.h"

namespace hamster::admin {

class Endpoints final : public HttpHandler {
  public:
    explicit Endpoints(Backend* node);
    runtime::Task<HttpAnswer> handle(HttpRequest request) override;

  private:
    runtime::Task<HttpAnswer> metrics();
    runtime::Task<void> update_gauges();
    HttpAnswer health();
    HttpAnswer ready();

    Backend* node_;
    struct Gauges;
    std::shared_ptr<Gauges> gauges_;
};

}  // namespace hamster::admin
