// Undoes what proxies, tunnels and CDNs do to the signed headers of a request.
//
// Some clients sign headers that describe only the connection, such as `Content-Length: 0`,
// `Expect` or `Accept-Encoding`. A proxy may drop or rewrite those. That does not change what the
// request asks for, so it must not make the signature fail. Nothing is trusted here: a request goes
// on only in a form that its signature has confirmed. Pure.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string_view>

#include "s3/front/request.h"
#include "s3/wire/error.h"

namespace hamster::s3 {

using SignedHeaders = std::span<const std::string_view>;

bool has_all_headers(const RequestHead& head, SignedHeaders names);

// Tries the values that the signed headers can have had before a proxy saw them. Returns the first
// form of `head` for which `is_signed` holds, or nullopt.
std::optional<RequestHead> find_head_as_signed(
    const RequestHead& head, SignedHeaders names,
    const std::function<bool(const RequestHead&)>& is_signed);

// Adds the signed headers that did not arrive, if any, to a SignatureDoesNotMatch error.
void name_missing_headers(const RequestHead& head, SignedHeaders names, S3Error* error);

}  // namespace hamster::s3
