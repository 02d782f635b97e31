#include "feed/webhooks/webhook_client.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/encoding.h"
#include "base/text.h"
#include "feed/target_secrets.h"
#include "feed/webhooks/address.h"
#include "feed/webhooks/authentication.h"
#include "meta/view/restored_store.h"
#include "s3/events/event_json.h"

namespace hamster::feed {

using runtime::Task;

namespace {

constexpr std::size_t kAnswerExcerptBytes = 500;
// A test has a short timeout, because an operator waits for it, and so does a node that stops.
constexpr std::uint64_t kWebhookTestWithinMs = 10'000;
constexpr ReceiverWords kWebhookWords{"webhook", "the token and the signing secret"};

// Otherwise the body ends only when the connection is closed.
bool has_known_end(const http::Head& head) {
    return head.status == 204 || head.content_length || head.find("Transfer-Encoding");
}

}  // namespace

Result<std::unique_ptr<WebhookClient>> WebhookClient::open(const Context* context,
                                                           const proto::FeedTarget& target,
                                                           std::uint64_t begun) {
    TRY(jobs::check_egress_gate(context->egress_gate));
    TRY(meta::check_may_send(target));
    TRY_ASSIGN(const proto::TargetSecrets secrets, open_secrets(*context->secrets, target));
    TRY_ASSIGN(const WebhookAddress address, parse_webhook_url(secrets.url()));
    http::ClientOptions options =
        receiver_client_options(context->options, target.ca(), target.webhook().is_named_on_node());
    std::unique_ptr<WebhookClient> receiver(new WebhookClient(context, std::move(options)));
    // The event format of AWS or of MinIO.
    receiver->dialect_ = target.webhook().dialect();
    receiver->url_ = address.url;
    receiver->id_start_ = fmt::format("{}_{}", context->cluster.hex().substr(0, 16), begun);
    receiver->signing_key_ = secrets.signing_key();
    std::string& authorization = receiver->authorization_;
    if (!secrets.token().empty()) {
        TRY_ASSIGN(authorization, authorization_of(secrets.token()));
    } else {
        authorization = basic_authorization(address);
    }
    const std::string& path = address.url.target;
    const std::size_t query = std::min(path.find('?'), path.size());
    receiver->secrets_ = {authorization.substr(authorization.find(' ') + 1), address.login,
                          path.substr(0, query), path.substr(query)};
    return receiver;
}

Task<PostOutcome> WebhookClient::post(std::uint64_t sequence, std::string body) {
    const std::chrono::milliseconds within(context_->options.answer_within_ms);
    http::Request request = request_for(std::to_string(sequence), std::move(body), within);
    auto response = co_await client_.open(std::move(request));
    // Stray bytes after a response corrupt the next response on the same connection.
    if (!response && response.error().code == Code::kCorrupt) keeps_connections_ = false;
    // The body is read only so that the connection can be reused.
    if (response && keeps_connections_ && has_known_end(response->head())) {
        co_await read_answer_body(&*response, &context_->control->clock);
    }
    co_return outcome_of_request(response, url_, within, kWebhookWords);
}

Task<PostOutcome> WebhookClient::post_test() {
    const std::chrono::milliseconds within(
        std::min(context_->options.answer_within_ms, kWebhookTestWithinMs));
    const std::string id = fmt::format("{:016X}", context_->control->random.next());
    http::Request request = request_for(
        "test" + id, s3::events::test_body("", context_->metadata->date_now(), id, dialect_),
        within);
    auto response = co_await client_.open(std::move(request));
    PostOutcome outcome = outcome_of_request(response, url_, within, kWebhookWords);
    if (!response) co_return outcome;
    const std::string body = co_await read_answer_body(&*response, &context_->control->clock);
    outcome.body = excerpt_of(body);
    co_return outcome;
}

http::Request WebhookClient::request_for(std::string_view id_end, std::string body,
                                         std::chrono::milliseconds within) const {
    const std::string id = fmt::format("{}_{}", id_start_, id_end);
    const std::uint64_t seconds = context_->metadata->clocks_now() / 1000;
    http::Request request = request_to_receiver(url_, context_->control->clock.now(), within);
    request.headers = {{"Content-Type", "application/json"},
                       {"webhook-id", id},
                       {"webhook-timestamp", std::to_string(seconds)}};
    if (!signing_key_.empty()) {
        request.headers.emplace_back("webhook-signature",
                                     webhook_signature(signing_key_, id, seconds, body));
    }
    if (!authorization_.empty()) request.headers.emplace_back("Authorization", authorization_);
    request.body = std::move(body);
    return request;
}

// Returns the start of `body` with the secrets masked. Error pages often quote the request, and
// whoever may test a webhook need not know its secrets.
std::string WebhookClient::excerpt_of(std::string_view body) const {
    static constexpr std::string_view kHidden = "...";
    std::string shown;
    for (std::string_view rest = body; !rest.empty() && shown.size() < kAnswerExcerptBytes;) {
        const auto secret = std::ranges::find_if(secrets_, [rest](const std::string& one) {
            return one.size() > kHidden.size() && rest.starts_with(one);
        });
        const bool is_secret = secret != secrets_.end();
        shown += is_secret ? kHidden : rest.substr(0, 1);
        rest.remove_prefix(is_secret ? secret->size() : 1);
    }
    return base::as_valid_utf8(base::trim_whitespace(shown));
}

}  // namespace hamster::feed
