#include "admin/http_server.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "admin/dispatch.h"
#include "base/assert.h"
#include "base/log.h"
#include "s3/front/forwarded.h"
#include "s3/wire/http_parser.h"

namespace hamster::admin {

using runtime::Micros;
using runtime::Task;

namespace {

constexpr Micros kAcceptPause = std::chrono::milliseconds(100);  // when descriptors run out
constexpr Micros kDrainStep = std::chrono::milliseconds(10);
constexpr int kDrainSteps = 100;
constexpr Micros kLingerFor = std::chrono::seconds(5);  // for the rest of a refused request
constexpr std::string_view kContinue = "HTTP/1.1 100 Continue\r\n\r\n";

std::string_view reason(int status) {
    switch (status) {
        case 200:
            return "OK";
        case 400:
            return "Bad Request";
        case 401:
            return "Unauthorized";
        case 403:
            return "Forbidden";
        case 404:
            return "Not Found";
        case 405:
            return "Method Not Allowed";
        case 408:
            return "Request Timeout";
        case 409:
            return "Conflict";
        case 413:
            return "Content Too Large";
        case 431:
            return "Request Header Fields Too Large";
        case 500:
            return "Internal Server Error";
        case 503:
            return "Service Unavailable";
        case 507:
            return "Insufficient Storage";
        default:
            return "Unknown";
    }
}

// In the form of every other error of the admin operations.
HttpResponse unread_request(int status, std::string text) {
    const Code code = status == 408                    ? Code::kTimeout
                      : status == 413 || status == 431 ? Code::kTooLarge
                                                       : Code::kInvalid;
    return failure_response(status, {std::string(base::to_string(code)), std::move(text)});
}

HttpResponse refusal_of_stranger(const runtime::LocalProcess& peer) {
    return failure_response(
        403, {std::string(base::to_string(Code::kDenied)),
              fmt::format("only root and the user that the node runs as may give it commands, and "
                          "it sees this one as user {}. Run the command with sudo. If the node "
                          "runs in a container, run the command in that container",
                          peer.user.name)});
}

// Appends what arrives to `buffer`; false at the end of the stream.
Task<Result<bool>> read_more(runtime::Stream* stream, std::string* buffer) {
    constexpr std::size_t kReadBytes = 8192;
    const std::size_t before = buffer->size();
    buffer->resize(before + kReadBytes);
    auto got = co_await stream->read_some(
        base::MutableBytes(reinterpret_cast<std::byte*>(buffer->data() + before), kReadBytes));
    buffer->resize(before + (got ? *got : 0));
    CO_TRY(got);
    co_return *got > 0;
}

// Closing while the client still sends would reset the connection, and may destroy the answer.
Task<void> linger(runtime::World* world, runtime::Stream* stream) {
    const runtime::Time end = world->clock.now() + kLingerFor;
    stream->set_deadline(end);
    std::string sink;
    while (world->clock.now() < end) {
        sink.clear();
        auto more = co_await read_more(stream, &sink);
        if (!more || !*more) co_return;
    }
}

}  // namespace

std::string render_response(const HttpResponse& answer, bool is_head, bool ends_by_close) {
    const std::string length =
        ends_by_close ? "" : fmt::format("Content-Length: {}\r\n", answer.body.size());
    std::string text = fmt::format(
        "HTTP/1.1 {} {}\r\nContent-Type: {}\r\n{}Connection: close\r\n"
        "Cache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\n",
        answer.status, reason(answer.status), answer.content_type, length);
    for (const auto& [name, value] : answer.headers) text += fmt::format("{}: {}\r\n", name, value);
    text += "\r\n";
    if (!is_head) text += answer.body;
    return text;
}

void HttpServer::start(std::unique_ptr<runtime::Listener> listener) {
    HAMSTER_ASSERT(listener_ == nullptr);
    listener_ = std::move(listener);
    runtime::spawn(world_->executor, gate_, "admin_accept", accept_loop());
}

Task<void> HttpServer::accept_loop() {
    while (!stopping_) {
        auto accepted = co_await listener_->accept();
        if (!accepted) {
            if (stopping_ || accepted.error().code == Code::kClosed) co_return;
            LOG_WARN("admin", "accept: {}", accepted.error().context);
            co_await world_->clock.sleep(kAcceptPause);
            continue;
        }
        if (stopping_ || open_.size() >= kMaxConnections) continue;  // dropping it closes it
        const std::uint64_t number = accepted_++;
        std::unique_ptr<runtime::Stream> stream = std::move(*accepted);
        open_[number] = stream.get();
        runtime::spawn(world_->executor, gate_, "admin_connection",
                       serve_one(std::move(stream), number));
    }
}

Task<void> HttpServer::serve_one(std::unique_ptr<runtime::Stream> stream, std::uint64_t number) {
    stream->set_deadline(world_->clock.now() + kConnectionDeadline);
    RequestState asked;
    const HttpResponse answer = co_await answer_to(stream.get(), &asked);
    if (asked.passed_on) {
        open_.erase(number);  // it no longer counts towards `kMaxConnections`
        co_await handler_->take_over(stream.get(), std::move(*asked.passed_on));
        stream->close();
        co_return;
    }
    const std::string text = render_response(answer, asked.is_head, asked.holds_back);
    std::vector<base::Bytes> pieces{base::as_bytes(text)};
    auto written = co_await stream->write(std::move(pieces));
    if (written) co_await stream->shutdown();
    if (written && !asked.is_read) co_await linger(world_, stream.get());
    stream->close();
    open_.erase(number);
}

Task<HttpResponse> HttpServer::answer_to(runtime::Stream* stream, RequestState* asked) {
    std::string buffer;
    std::optional<s3::ParsedHead> head;
    while (!head) {
        auto more = co_await read_more(stream, &buffer);
        if (!more || !*more) co_return unread_request(408, "no complete request arrived");
        auto parsed = s3::parse_head(buffer);
        if (!parsed) {
            const int status = s3::row_of(parsed.error().code).status;
            co_return unread_request(status >= 400 ? status : 400, "malformed request");
        }
        head = std::move(*parsed);
    }
    // The mode of a Unix socket is no guard on a file system that keeps none, or after a chmod.
    if (const auto peer = stream->local_peer(); peer && !peer->is_root_or_own_user) {
        if (std::exchange(last_refused_user_, peer->user.uid) != peer->user.uid)
            LOG_WARN("admin", "the control socket has refused user {}", peer->user.name);
        co_return refusal_of_stranger(*peer);
    }
    if (handler_->hands_off(head->head.raw_path)) {
        asked->passed_on = std::move(buffer);
        co_return HttpResponse{};
    }
    asked->is_head = head->head.method == "HEAD";
    asked->holds_back = head->head.expect_continue;
    if (auto refusal = handler_->refusal_at(head->head.raw_path)) co_return std::move(*refusal);
    const std::uint64_t length = head->head.content_length.value_or(0);
    const std::size_t most = handler_->max_body_bytes(head->head.raw_path);
    const bool takes_body = !head->head.chunked && length <= most;
    // The client waits for 100 Continue before it sends its body. It gets none if the body is
    // refused, and that response ends with the connection. A response to HEAD has no body that
    // could end so.
    if (asked->holds_back && (takes_body || asked->is_head)) {
        asked->holds_back = false;
        std::vector<base::Bytes> pieces{base::as_bytes(kContinue)};
        auto written = co_await stream->write(std::move(pieces));
        if (!written) co_return unread_request(408, "the body is incomplete");
    }
    if (head->head.chunked) co_return unread_request(400, "send a Content-Length");
    if (!takes_body) {
        co_return unread_request(
            413, fmt::format("the body is too large: it may have at most {} KiB", most / 1024));
    }
    while (buffer.size() < head->bytes + length) {
        auto more = co_await read_more(stream, &buffer);
        if (!more || !*more) co_return unread_request(408, "the body is incomplete");
    }
    asked->is_read = true;
    HttpRequest request{head->head.method, head->head.raw_path, buffer.substr(head->bytes, length),
                        stream};
    for (const s3::QueryParam& one : head->head.query) request.parameters.push_back(one.name);
    request.head = &head->head;
    const std::string peer = stream->peer();
    request.client = s3::without_port(peer);
    HttpResponse answer = co_await handler_->handle(std::move(request));
    stream->set_deadline(world_->clock.now() + kConnectionDeadline);
    co_return answer;
}

Task<void> HttpServer::stop() {
    stopping_ = true;
    if (listener_) listener_->close();
    for (int i = 0; i < kDrainSteps && !open_.empty(); ++i) {
        co_await world_->clock.sleep(kDrainStep);
    }
    for (const auto& [number, stream] : open_) stream->close();
    co_await gate_.close();
    listener_.reset();
}

}  // namespace hamster::admin
