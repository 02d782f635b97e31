// The HTTP client for one webhook: it authenticates and POSTs bucket events to the webhook's URL,
// over keep-alive connections. An event counts as delivered exactly if the response has a 2xx
// status, whatever happens to its body. Redirects are not followed, and retrying failed events is
// up to the caller (sender.h). Use it on the control event loop.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "feed/context.h"
#include "feed/webhooks/receiver.h"
#include "http/client.h"

namespace hamster::feed {

class WebhookClient {
  public:
    // `context` must outlive it. `target` has the webhook's settings. `begun` is the change feed's
    // sequence number at which its cursor was created, and goes into the events' ids. Fails if the
    // webhook's secrets cannot be used, or this store may not send to other systems
    // (jobs::EgressGate).
    static Result<std::unique_ptr<WebhookClient>> open(const Context* context,
                                                       const proto::FeedTarget& target,
                                                       std::uint64_t begun);

    // Calls may overlap. The client must outlive them.
    runtime::Task<PostOutcome> post(std::uint64_t sequence, std::string body);
    runtime::Task<PostOutcome> post_test();
    // Aborts the requests, like http::Client::abort().
    void abort() { client_.abort(); }

  private:
    WebhookClient(const Context* context, http::ClientOptions options)
        : context_(context), client_(context->control, std::move(options)) {}
    [[nodiscard]] http::Request request_for(std::string_view id_end, std::string body,
                                            std::chrono::milliseconds within) const;
    [[nodiscard]] std::string excerpt_of(std::string_view body) const;

    const Context* context_;
    http::Client client_;
    proto::Webhook::Dialect dialect_ = proto::Webhook::AWS;
    http::Url url_;
    std::string id_start_;
    std::string authorization_;
    std::string signing_key_;
    std::vector<std::string> secrets_;  // to be hidden if a response repeats them
    bool keeps_connections_ = true;
};

}  // namespace hamster::feed
