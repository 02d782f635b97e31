// The control API: what `hamster user`, `key` and `status` speak with the running node, JSON over
// HTTP on a unix socket in the data directory that only its owner may open (0600). That is its
// whole authentication.
//
//   GET  /v1/status                               the node, and "cluster"
//   POST /v1/users/create                         {"name": NAME}
//   POST /v1/keys/create                          {"name": NAME}
//   POST /v1/keys/create-limited                  the same, with "policy" or "expires"
//   POST /v1/keys/revoke                          {"access_key_id": ID}
//
// and what the other *_api.h list.
//
// Errors: {"error": CODE, "message": TEXT} with status 400, 404, 409, 503 or 500.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/backend.h"
#include "admin/http_server.h"

namespace hamster::admin {

// All paths that are answered: with GET, and with POST.
std::vector<std::string_view> control_reads();
std::vector<std::string_view> control_changes();

class Control final : public HttpHandler {
  public:
    explicit Control(Backend* backend) : backend_(backend) {}
    runtime::Task<HttpAnswer> handle(HttpRequest request) override;
    [[nodiscard]] std::size_t max_body_bytes(std::string_view path) const override;

  private:
    runtime::Task<Result<std::string>> perform(HttpRequest request);
    runtime::Task<Result<std::string>> perform_on_locks(HttpRequest request);
    runtime::Task<Result<std::string>> perform_on_keys(HttpRequest request);
    // Answers from a linearizable view, on the pool.
    using Reader = std::function<Result<std::string>(const meta::View& view)>;
    runtime::Task<Result<std::string>> read_apart(Reader reader);
    runtime::Task<Result<std::string>> change(std::string path, std::string name, KeyLimits limits);

    Backend* backend_;
};

}  // namespace hamster::admin
