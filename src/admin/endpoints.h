// What the admin address answers to anybody who can reach it: /metrics, /healthz, /readyz. Nothing
// here changes anything or shows a secret.
#pragma once

#include "admin/backend.h"
#include "admin/http_server.h"

namespace hamster::admin {

class Endpoints final : public HttpHandler {
  public:
    explicit Endpoints(Backend* backend);
    runtime::Task<HttpAnswer> handle(HttpRequest request) override;

  private:
    runtime::Task<HttpAnswer> metrics();
    HttpAnswer health();
    HttpAnswer ready();

    Backend* backend_;
    struct Gauges;
    std::shared_ptr<Gauges> gauges_;
};

}  // namespace hamster::admin
