// The URL of a webhook. Its user part, its path and its query may each be a secret, so only its
// origin is ever shown, and no error quotes it. Pure.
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
// kInvalid.
Result<WebhookAddress> parse_webhook_url(std::string_view text);

// https://example.com/... if it has a path or a query.
std::string shown_url(const http::Url& url);

// kInvalid for a link-local address, and for the others at which clouds tell a machine its keys.
// `address`: HOST:PORT. A name passes: as http::AddressGuard this sees what the name leads to.
Result<void> refuse_link_local(std::string_view address);

}  // namespace hamster::feed
