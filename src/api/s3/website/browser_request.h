// Turns a browser's request to the node's address for static websites into a bucket and key, and
// renders that address's HTML error page. The Session calls these functions in place of S3's;
// serve.h then finds the page. No I/O.
#pragma once

#include <string_view>

#include "s3/front/address.h"
#include "s3/front/context.h"

namespace hamster::s3::website {

// Drops all headers but a fixed list, so that no header can sign the request or choose another
// operation.
void keep_browser_headers(RequestHead& head);

// Returns the bucket that Host names, and the path as the key, which may be empty. Fails with
// MethodNotAllowed, InvalidURI, KeyTooLongError or no_site().
S3Result<Address> address_of_page(const RequestHead& head, const Settings& settings);

// The error for a host without a website. It is the same if the bucket does not exist, so it
// reveals no private buckets.
std::unexpected<S3Error> no_site();

// Renders an error as an HTML page. `resource` is the path as sent.
[[gnu::cold]] Reply error_page(const S3Error& error, std::string_view resource,
                               std::string_view request_id, bool is_head);

}  // namespace hamster::s3::website
