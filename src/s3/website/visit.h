// What the listener for websites takes from a request, and its own error page. Pure.
#pragma once

#include <string_view>

#include "s3/front/address.h"
#include "s3/front/context.h"

namespace hamster::s3::website {

// Drops all headers but a fixed list. So nothing signs, or chooses another operation.
void keep_browser_headers(RequestHead& head);

// The bucket of the host, and the path as its key, which may be empty. MethodNotAllowed,
// InvalidURI, KeyTooLongError, no_site().
S3Result<Address> address_of_page(const RequestHead& head, const Settings& settings);

// Also where there is no bucket: this listener does not tell which private ones exist.
std::unexpected<S3Error> no_site();

// As error_reply(), in HTML.
[[gnu::cold]] Reply error_page(const S3Error& error, std::string_view resource,
                               std::string_view request_id, bool is_head);

}  // namespace hamster::s3::website
