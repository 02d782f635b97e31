// The admin address: /metrics, /healthz and /readyz. Anybody who can reach it gets an answer, so
// nothing here changes anything or shows a secret.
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
