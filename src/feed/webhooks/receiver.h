// Posts to the receiver of one webhook, on kept connections. Only a status of 2xx means that an
// event has arrived, whatever follows that status. No redirect is followed. Control loop.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "feed/context.h"
#include "http/client.h"

namespace hamster::feed {

struct PostOutcome {
    unsigned status = 0;  // 0: no answer has come
    // Empty: it has arrived. It holds no secret and none of the receiver's text, so it is the same
    // each time that the same goes wrong.
    std::string error = {};
    std::string body = {};  // only of a test: the beginning of the answer, in UTF-8
};

class WebhookReceiver {
  public:
    // `context` outlives it. `begun`: of the target's cursor. Errors: its secrets cannot be used.
    static Result<std::unique_ptr<WebhookReceiver>> open(const Context* context,
                                                         const proto::FeedTarget& target,
                                                         std::uint64_t begun);

    // Calls may overlap, and it outlives them.
    runtime::Task<PostOutcome> post(std::uint64_t sequence, std::string body);
    runtime::Task<PostOutcome> post_test();
    // As http::Client's.
    void abort() { client_.abort(); }

  private:
    WebhookReceiver(const Context* context, http::ClientOptions options)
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
    std::vector<std::string> secrets_;  // that an answer may repeat
    bool keeps_connections_ = true;
};

}  // namespace hamster::feed
