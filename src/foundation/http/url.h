// Parses http and https URLs (RFC 3986) for the HTTP client. A parsed URL is safe to put into the
// head of a request as it is. Error messages never quote the input, because a URL may contain a
// password. No I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"

namespace hamster::http {

struct Origin {
    bool tls = false;
    std::string host;  // a name or an address, in lower case, without brackets
    std::uint16_t port = 0;

    [[nodiscard]] std::string host_and_port() const;
    [[nodiscard]] std::string host_header() const;  // the port only where it is not the default
    [[nodiscard]] std::string text() const;         // https://example.com
    [[nodiscard]] bool is_loopback() const;
    bool operator==(const Origin&) const = default;
};

struct Url {
    Origin origin;
    std::string target = "/";  // path and query, encoded

    [[nodiscard]] std::string text() const { return origin.text() + target; }
    bool operator==(const Url&) const = default;
};

// Fails with kInvalid, also for a URL with a user name. A fragment is dropped.
Result<Url> parse_url(std::string_view text);
// Resolves a possibly relative URL, such as that of a Location header, against `base`.
Result<Url> resolve_reference(const Url& base, std::string_view reference);

}  // namespace hamster::http
