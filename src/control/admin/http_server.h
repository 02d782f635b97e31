// A small HTTP/1.1 server for the admin address (metrics and health checks) and the control socket.
// It serves one request per connection and buffers whole bodies. The sizes of header and body, the
// time per request and the number of connections are bounded. A server and its handler run on one
// event loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "runtime/sync.h"
#include "runtime/world.h"

namespace hamster::s3 {
struct Reason;
struct RequestHead;
}  // namespace hamster::s3

namespace hamster::admin {

inline constexpr std::size_t kMaxConnections = 64;
inline constexpr std::size_t kMaxBodyBytes = 64 * 1024;
// The timeout for reading the whole request, and again for writing the whole response.
inline constexpr runtime::Micros kConnectionDeadline = std::chrono::seconds(30);

struct HttpRequest {
    std::string method;
    std::string path;  // without the query
    std::string body;
    const runtime::Stream* from = nullptr;  // valid until the handler has responded
    std::vector<std::string> parameters{};  // the names in the query
    // These two are for /metrics. `head` is valid until the handler has responded.
    const s3::RequestHead* head = nullptr;
    std::string client{};  // the address of the connection's peer, without the port
};

struct HttpResponse {
    int status = 200;
    std::string content_type = "text/plain; charset=utf-8";
    std::string body;
    std::vector<std::pair<std::string, std::string>> headers;
    // why it was refused, for `hamster trace`; never sent
    std::shared_ptr<const s3::Reason> reason = nullptr;
};

class HttpHandler {
  public:
    virtual ~HttpHandler() = default;
    virtual runtime::Task<HttpResponse> handle(HttpRequest request) = 0;
    [[nodiscard]] virtual std::size_t max_body_bytes(std::string_view /*path*/) const {
        return kMaxBodyBytes;
    }
    // Returns the response if nothing serves this path now, whatever the request's body is.
    [[nodiscard]] virtual std::optional<HttpResponse> refusal_at(std::string_view /*path*/) const {
        return std::nullopt;
    }
    // Returns true if a connection that requests this path is to be handed to take_over().
    [[nodiscard]] virtual bool hands_off(std::string_view /*path*/) const { return false; }
    // Serves the connection until it ends. `received` holds the bytes already read from it.
    virtual runtime::Task<void> take_over(runtime::Stream* /*stream*/, std::string /*received*/) {
        co_return;
    }
};

class HttpServer {
  public:
    HttpServer(runtime::World* world, HttpHandler* handler) : world_(world), handler_(handler) {}
    // Serves `listener` in the background until stop().
    void start(std::unique_ptr<runtime::Listener> listener);
    // Closes the listener, gives requests in progress a second, then closes their connections.
    runtime::Task<void> stop();

  private:
    runtime::Task<void> accept_loop();
    runtime::Task<void> serve_one(std::unique_ptr<runtime::Stream> stream, std::uint64_t number);
    // What is known about the request when its response is sent.
    struct RequestState {
        bool is_head = false;
        bool is_read = false;    // the request was read to its end
        bool holds_back = true;  // its client may still wait for 100 Continue
        // If set, the connection goes to take_over() with these bytes, and the response is not
        // sent.
        std::optional<std::string> passed_on;
    };
    runtime::Task<HttpResponse> answer_to(runtime::Stream* stream, RequestState* asked);

    runtime::World* world_;
    HttpHandler* handler_;
    std::unique_ptr<runtime::Listener> listener_;
    std::map<std::uint64_t, runtime::Stream*> open_;  // by order of arrival
    std::uint64_t accepted_ = 0;
    std::optional<std::uint32_t> last_refused_user_;  // so that its retries do not flood the log
    bool stopping_ = false;
    runtime::Gate gate_;
};

// Serializes a response. With `ends_by_close` it has no Content-Length, so that a proxy also closes
// the connection to its client, and does not wait there for a body that was refused.
std::string render_response(const HttpResponse& answer, bool is_head, bool ends_by_close = false);

}  // namespace hamster::admin
