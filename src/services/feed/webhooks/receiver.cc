#include "feed/webhooks/receiver.h"

#include <fmt/format.h>

#include <utility>

#include "base/encoding.h"
#include "http/connection_fault.h"

namespace hamster::feed {

namespace {

constexpr std::size_t kMaxReceiverAnswerBytes = 64U << 10U;
constexpr runtime::Micros kReceiverAnswerBodyTimeout = std::chrono::seconds(1);

std::string why_refused(const http::Head& head, const http::Url& asked,
                        const ReceiverWords& words) {
    const unsigned status = head.status;
    if (status / 100 == 2) return {};
    std::string hint;
    if (status / 100 == 3) {
        const auto to = http::resolve_reference(asked, head.find("Location").value_or(""));
        const bool is_elsewhere = to && to->origin != asked.origin;
        hint = fmt::format(", a redirect{}, which is not followed: give the {} the final URL",
                           is_elsewhere ? " to " + to->origin.text() : "", words.owner);
    } else if (status == 401 || status == 403) {
        hint = fmt::format(": check {}", words.credentials);
    } else if (status == 404 || status == 405) {
        hint = ": check the path of the URL";
    }
    return fmt::format("the receiver answers {}{}", status, hint);
}

std::string why_unanswered(const Error& error, std::chrono::milliseconds within) {
    const std::string& why = error.context;
    using http::ConnectionFault;
    const ConnectionFault fault = http::connection_fault_in(why);
    if (fault == ConnectionFault::kNoTls) {
        return "the receiver does not speak TLS on this port. If that is meant, begin the URL "
               "with http://";
    }
    if (fault == ConnectionFault::kUnknownIssuer || fault == ConnectionFault::kBadSignature) {
        return "the receiver cannot be reached: " + why + ". Give the file of its CA with -ca";
    }
    switch (error.code) {
        case Code::kUnavailable:
            return "the receiver cannot be reached: " + why;
        case Code::kTimeout:
            return fmt::format("the receiver does not answer within {} s",
                               static_cast<double>(within.count()) / 1000);
        case Code::kClosed:
            return "the receiver closes the connection without an answer";
        case Code::kCorrupt:
        case Code::kTooLarge:
            return "the receiver's answer cannot be read as HTTP: " + error.context;
        default:
            return error.context;
    }
}

}  // namespace

http::ClientOptions receiver_client_options(const Options& options, std::string ca,
                                            bool is_named_on_node) {
    http::ClientOptions client;
    client.proxies = options.proxies;
    client.ca_pem = std::move(ca);
    client.can_abort = true;
    if (!is_named_on_node) client.guard = refuse_link_local;
    return client;
}

std::string basic_authorization(const WebhookAddress& address) {
    if (address.login.empty()) return {};
    return "Basic " + base::base64_encode(base::as_bytes(address.login));
}

http::Request request_to_receiver(http::Url url, runtime::Time now,
                                  std::chrono::milliseconds within) {
    http::Request request;
    request.method = "POST";
    request.url = std::move(url);
    // Delivery is at least once, so the HTTP client may repeat the request.
    request.is_idempotent = true;
    request.deadline = now + within;
    request.step_timeout = within;
    return request;
}

runtime::Task<std::string> read_answer_body(http::Response* response, runtime::Clock* clock) {
    response->finish_by(clock->now() + kReceiverAnswerBodyTimeout);
    std::string body;
    while (body.size() < kMaxReceiverAnswerBytes) {
        const auto piece = co_await response->read();
        if (!piece || piece->empty()) break;
        body += base::as_text(*piece);
    }
    co_return body;
}

PostOutcome outcome_of_request(const Result<http::Response>& response, const http::Url& asked,
                               std::chrono::milliseconds within, const ReceiverWords& words) {
    if (!response) return {.error = why_unanswered(response.error(), within)};
    return {.status = response->head().status,
            .error = why_refused(response->head(), asked, words)};
}

}  // namespace hamster::feed
