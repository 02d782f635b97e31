// A small HTTP/1.1 server for operators: the admin address and the control socket. One request per
// connection; head, body, time and number of connections are bounded. One loop.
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
}

namespace hamster::admin {

inline constexpr std::size_t kMaxConnections = 64;
inline constexpr std::size_t kMaxBodyBytes = 64 * 1024;
// For the whole request, and again for the whole answer.
inline constexpr runtime::Micros kConnectionDeadline = std::chrono::seconds(30);

struct HttpRequest {
    std::string method;
    std::string path;  // without the query
    std::string body;
    const runtime::Stream* from = nullptr;  // lives until the answer is given
    std::vector<std::string> parameters{};  // the names in the query
};

struct HttpAnswer {
    int status = 200;
    std::string content_type = "text/plain; charset=utf-8";
    std::string body;
    std::vector<std::pair<std::string, std::string>> headers;
    std::shared_ptr<const s3::Reason> reason = nullptr;  // for the trace; never sent
};

class HttpHandler {
  public:
    virtual ~HttpHandler() = default;
    virtual runtime::Task<HttpAnswer> handle(HttpRequest request) = 0;
    [[nodiscard]] virtual std::size_t max_body_bytes(std::string_view /*path*/) const {
        return kMaxBodyBytes;
    }
    // Whether a connection that asks for this is served by take_over() from there on.
    [[nodiscard]] virtual bool passes_on(std::string_view /*path*/) const { return false; }
    // Returns when the connection is over. `received` has been read from it already.
    virtual runtime::Task<void> take_over(runtime::Stream* /*stream*/, std::string /*received*/) {
        co_return;
    }
};

class HttpServer {
  public:
    HttpServer(runtime::World* world, HttpHandler* handler) : world_(world), handler_(handler) {}
    // Serves `listener` in the background until stop().
    void start(std::unique_ptr<runtime::Listener> listener);
    // Closes the listener, gives answers under way a moment, then cuts.
    runtime::Task<void> stop();

  private:
    runtime::Task<void> accept_loop();
    runtime::Task<void> serve_one(std::unique_ptr<runtime::Stream> stream, std::uint64_t number);
    // What is known of the request that was answered.
    struct Asked {
        bool is_head = false;
        bool is_read = false;                  // to its end
        bool holds_back = true;                // its client may still wait for 100 Continue
        std::optional<std::string> passed_on;  // what has been read; the answer does not count
    };
    runtime::Task<HttpAnswer> answer_to(runtime::Stream* stream, Asked* asked);

    runtime::World* world_;
    HttpHandler* handler_;
    std::unique_ptr<runtime::Listener> listener_;
    std::map<std::uint64_t, runtime::Stream*> open_;  // by order of arrival
    std::uint64_t accepted_ = 0;
    bool stopping_ = false;
    runtime::Gate gate_;
};

// The bytes of an answer. `ends_by_close`: it says no length, so that a proxy closes the connection
// with its client too, and does not wait there for a body that was refused.
std::string render_answer(const HttpAnswer& answer, bool is_head, bool ends_by_close = false);

}  // namespace hamster::admin
