// The route api/s3: an operation of S3 for a session. Bucket and key stand in the query, because
// browsers and proxies would change a path with `..` or `//` in it. Pure.
#pragma once

#include <string_view>

#include "s3/front/address.h"
#include "s3/wire/reply.h"

namespace hamster::console {

// Takes the console's own parameters out of `head`, and gives it the path that S3 has for them.
s3::S3Result<s3::Address> take_address(s3::RequestHead& head);

// For the reply to GetObject and HeadObject. The bytes can only be saved, or shown as a picture or
// played. The headers that were stored with them get x-hamster- before their names.
void disarm(s3::Reply& reply, std::string_view key);

// Browsers log every 404 and 412 as an error, but for the page they are ordinary answers: a setting
// is not set, a name is taken. If it asks with X-Hamster-Quiet, they come as 200, with the real
// status in x-hamster-status.
void keep_quiet(s3::Reply& reply, const s3::RequestHead& head);

}  // namespace hamster::console
