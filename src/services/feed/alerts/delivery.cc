#include "feed/alerts/delivery.h"

#include <fmt/format.h>

#include <chrono>
#include <utility>

#include "base/ascii_case.h"
#include "base/encoding.h"
#include "base/log.h"
#include "base/text.h"
#include "feed/alerts/format.h"
#include "runtime/real/program.h"

namespace hamster::feed {

using runtime::Task;

namespace {

constexpr std::chrono::seconds kAlertArrivesWithin{10};
constexpr ReceiverWords kAlertWords{"destination", "the token or the password in the URL"};

std::string why_alert_program_failed(Code code) {
    switch (code) {
        case Code::kNotFound:
            return "the program cannot be started";
        case Code::kTimeout:
            return fmt::format("the program does not end within {} s", kAlertArrivesWithin.count());
        case Code::kTooLarge:
            return "the program prints too much";
        default:
            return "the program fails";
    }
}

// Returns why a response with a 2xx status shows that nobody is told, or an empty text.
std::string why_alert_is_ignored(std::string_view body) {
    body = base::trim_whitespace(body);
    // These two are the answers of Healthchecks.
    if (body == "OK (not found)")
        return "the receiver does not know this check: copy its URL again";
    if (body == "OK (rate limited)")
        return "the receiver gets too many requests, and ignores this one";
    constexpr std::string_view kPageStart = "<!doctype html";
    if (base::same_ignoring_case(body.substr(0, kPageStart.size()), kPageStart)) {
        return "the receiver answers with a web page: give the URL that it has for programs, not "
               "the one in a browser's address bar";
    }
    return {};
}

// Returns advice if the answer to a test in the format `json` shows that another one is needed.
std::string advice_on_alert_format(const PostOutcome& outcome) {
    // ntfy takes the short JSON of a test as text, but not that of several alarms.
    if (outcome.body.contains(R"("event":"message")") && outcome.body.contains(R"("topic":")")) {
        return "the receiver is ntfy, which cannot show JSON: put ntfy+ before the URL";
    }
    if (outcome.status != 400 && outcome.status != 415 && outcome.status != 422) return {};
    return outcome.error +
           ": if it needs another format than JSON, put that before the URL, as in "
           "slack+ or text+";
}

// What the program prints may hold its secrets, so only the log gets it.
Task<PostOutcome> run_alert_program(const Context* context, std::string path, AlertText text) {
    auto work = [path = std::move(path), text = std::move(text)] {
        return runtime::real::run_program({path, text.title, text.severity}, text.body + "\n",
                                          {.time = kAlertArrivesWithin});
    };
    const auto ran = co_await runtime::run_blocking(&context->control->pool, std::move(work));
    if (ran) co_return PostOutcome{};
    LOG_WARN("alert", "{}", ran.error().context);
    co_return PostOutcome{.error = fmt::format("{}: see the log of {}",
                                               why_alert_program_failed(ran.error().code),
                                               context->node_name)};
}

}  // namespace

AlertClient::AlertClient(const Context* context, AlertDestination destination)
    : context_(context),
      destination_(std::move(destination)),
      client_(context->control, receiver_client_options(context->options, destination_.ca,
                                                        destination_.is_named_on_node)) {}

Task<PostOutcome> AlertClient::send(AlertMessage message) {
    if (!destination_.program.empty()) {
        AlertText text = alert_text(message, context_->node_name);
        co_return co_await run_alert_program(context_, destination_.program, std::move(text));
    }
    runtime::Clock& clock = context_->control->clock;
    const AlertSender sender{context_->cluster.hex(), context_->node_name, clock.unix_ms()};
    AlertRequest content = format_alert(message, sender, destination_);
    http::Request request =
        request_to_receiver(destination_.address.url, clock.now(), kAlertArrivesWithin);
    request.headers = std::move(content.headers);
    request.body = std::move(content.body);
    PostOutcome outcome = co_await ask(std::move(request));
    if (message.kind == AlertMessage::Kind::kTest && destination_.format == AlertFormat::kJson) {
        std::string advice = advice_on_alert_format(outcome);
        if (!advice.empty()) outcome.error = std::move(advice);
    }
    co_return outcome;
}

Task<PostOutcome> AlertClient::send_heartbeat() {
    http::Request request = request_to_receiver(
        destination_.address.url, context_->control->clock.now(), kAlertArrivesWithin);
    request.method = "GET";
    co_return co_await ask(std::move(request));
}

Task<PostOutcome> AlertClient::ask(http::Request request) {
    if (std::string login = basic_authorization(destination_.address); !login.empty()) {
        request.headers.emplace_back("Authorization", std::move(login));
    }
    auto response = co_await client_.open(std::move(request));
    PostOutcome outcome =
        outcome_of_request(response, destination_.address.url, kAlertArrivesWithin, kAlertWords);
    if (!outcome.error.empty()) co_return outcome;
    const std::string body = co_await read_answer_body(&*response, &context_->control->clock);
    outcome.error = why_alert_is_ignored(body);
    outcome.body = base::as_valid_utf8(body);
    co_return outcome;
}

Task<PostOutcome> deliver_alert(const Context* context, AlertDestination destination,
                                AlertMessage message) {
    AlertClient client(context, std::move(destination));
    co_return co_await client.send(std::move(message));
}

Task<PostOutcome> deliver_heartbeat(const Context* context, AlertDestination destination) {
    AlertClient client(context, std::move(destination));
    co_return co_await client.send_heartbeat();
}

}  // namespace hamster::feed
