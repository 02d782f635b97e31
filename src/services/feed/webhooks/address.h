// Parses and checks the URL of a webhook. Its user info, path and query may each hold a secret, so
// only its origin is ever shown, and no error quotes it. It also has the guard against server-side
// request forgery that keeps outgoing requests away from link-local and cloud metadata addresses.
// No I/O.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "http/url.h"

namespace hamster::feed {

struct WebhookAddress {
    http::Url url = {};
    std::string login = {};  // NAME:PASSWORD of its user part; empty: it has none
};
// Fails with kInvalid if `text` is no valid URL for a webhook.
Result<WebhookAddress> parse_webhook_url(std::string_view text);

// Returns the origin, as in "https://example.com/...". The dots stand for a path or a query.
std::string shown_url(const http::Url& url);

// Fails with kInvalid for a link-local address, and for the other addresses of cloud metadata
// services. `address` is HOST:PORT. A host name passes; used as an http::AddressGuard, this sees
// the address to which the name resolves.
Result<void> refuse_link_local(std::string_view address);

}  // namespace hamster::feed
