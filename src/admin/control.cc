#include "admin/control.h"

#include <utility>

#include "admin/dispatch.h"
#include "admin/endpoints.h"

namespace hamster::admin {

using runtime::Task;

namespace {

class SocketEntrance final : public Entrance {
  public:
    explicit SocketEntrance(const runtime::Stream* from) : from_(from) {}

    [[nodiscard]] Caller caller() const override { return nullptr; }
    Task<Result<void>> admit(const Operation* /*operation*/) override { co_return Result<void>{}; }
    Result<void> admit_to_bucket(const meta::View& /*view*/, const proto::Bucket& /*bucket*/,
                                 std::string_view /*permission*/) override {
        return {};
    }
    [[nodiscard]] Change change(const Operation& operation, std::string_view body) const override {
        return {operation, body, from_ != nullptr ? from_->local_peer() : std::nullopt};
    }

  private:
    const runtime::Stream* from_;
};

}  // namespace

Task<HttpAnswer> Control::handle(HttpRequest request) {
    if (request.path == "/healthz" || request.path == "/readyz") {
        Endpoints endpoints(node_);
        HttpAnswer health = co_await endpoints.handle(std::move(request));
        co_return health;
    }
    SocketEntrance entrance(request.from);
    HttpAnswer answer = co_await dispatch(node_, &entrance, std::move(request));
    co_return answer;
}

std::size_t Control::max_body_bytes(std::string_view path) const {
    const Operation* const operation = operation_at(path);
    return operation == nullptr ? kMaxBodyBytes : operation->max_body_bytes;
}

}  // namespace hamster::admin
