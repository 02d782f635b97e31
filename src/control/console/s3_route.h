// Adapts requests and responses for the route api/s3, through which the console's web page performs
// S3 operations with its session instead of a signature. Bucket and key are passed in the query
// (x-bucket, x-key), because browsers and proxies would normalize a path with `..` or `//` in it.
// Pure.
#pragma once

#include <string_view>

#include "s3/front/address.h"
#include "s3/wire/reply.h"

namespace hamster::console {

// Removes the console's own parameters from `head`, and sets its path to the matching S3 path.
s3::S3Result<s3::Address> take_address(s3::RequestHead& head);

// Makes a response of GetObject or HeadObject safe for a browser: the content can only be saved,
// shown as an image or played. The object's stored headers get the prefix x-hamster-.
void sanitize_object_reply(s3::Reply& reply, std::string_view key);

// Browsers log every 404 and 412 as an error, but for the page they are ordinary results: a setting
// is absent, or a name is taken. If the request has X-Hamster-Quiet, they are sent as 200, with the
// real status in x-hamster-status.
void mask_expected_errors(s3::Reply& reply, const s3::RequestHead& head);

}  // namespace hamster::console
