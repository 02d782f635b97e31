#include "admin/control_socket.h"

#include <utility>

#include "admin/dispatch.h"
#include "admin/monitoring_handler.h"

namespace hamster::admin {

using runtime::Task;

namespace {

class SocketEndpoint final : public RequestEndpoint {
  public:
    explicit SocketEndpoint(const runtime::Stream* from) : from_(from) {}

    [[nodiscard]] Caller caller() const override { return nullptr; }
    Task<Result<void>> admit(const Operation* /*operation*/) override { co_return Result<void>{}; }
    Result<void> authorize_for_bucket(const meta::View& /*view*/, const proto::Bucket& /*bucket*/,
                                      std::string_view /*permission*/) override {
        return {};
    }
    [[nodiscard]] AuditedChange change(const Operation& operation,
                                       std::string_view body) const override {
        return {operation, body, from_ != nullptr ? from_->local_peer() : std::nullopt};
    }

  private:
    const runtime::Stream* from_;
};

}  // namespace

Task<HttpResponse> ControlSocketHandler::handle(HttpRequest request) {
    if (request.path == "/healthz" || request.path == "/readyz") {
        MonitoringHandler endpoints(node_);
        HttpResponse health = co_await endpoints.handle(std::move(request));
        co_return health;
    }
    SocketEndpoint request_endpoint(request.from);
    HttpResponse answer = co_await dispatch(node_, &request_endpoint, std::move(request));
    co_return answer;
}

std::size_t ControlSocketHandler::max_body_bytes(std::string_view path) const {
    const Operation* const operation = operation_at(path);
    return operation == nullptr ? kMaxBodyBytes : operation->max_body_bytes;
}

}  // namespace hamster::admin
