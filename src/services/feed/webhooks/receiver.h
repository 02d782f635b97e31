// What webhooks and alerts have in common when they send a request to an operator's URL: the rules
// for the connection, and how the result is judged and worded. A request has arrived only if the
// response has a 2xx status. Redirects are not followed.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "feed/options.h"
#include "feed/webhooks/address.h"
#include "http/client.h"

namespace hamster::feed {

struct PostOutcome {
    unsigned status = 0;  // 0: no answer has come
    // Empty on success. It contains no secret and none of the receiver's text, so the same failure
    // always gives the same message.
    std::string error = {};
    std::string body = {};  // the beginning of the answer, in UTF-8, if it was kept
};

// The words in which the advice of an error differs between the senders.
struct ReceiverWords {
    std::string_view owner;        // what has the URL, such as "webhook"
    std::string_view credentials;  // what to check after a 401 or 403
};

// `ca` is PEM, or empty for the CAs of the system. Only a URL that was given from a shell on a node
// may be link-local.
http::ClientOptions receiver_client_options(const Options& options, std::string ca,
                                            bool is_named_on_node);
// Returns the value of the Authorization header for the URL's user part, or "" if it has none.
std::string basic_authorization(const WebhookAddress& address);
// Returns a POST without headers and body.
http::Request request_to_receiver(http::Url url, runtime::Time now,
                                  std::chrono::milliseconds within);
// Returns as much of the body as arrives within a second, up to about 64 KiB.
runtime::Task<std::string> read_answer_body(http::Response* response, runtime::Clock* clock);
PostOutcome outcome_of_request(const Result<http::Response>& response, const http::Url& asked,
                               std::chrono::milliseconds within, const ReceiverWords& words);

}  // namespace hamster::feed
