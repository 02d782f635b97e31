// The URLs of http and https (RFC 3986). What was parsed can go into the head of a request as it
// is. Errors quote nothing, because a URL may hold a password. Pure.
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

// kInvalid, also for one with a user's name. A fragment is dropped.
Result<Url> parse_url(std::string_view text);
// What `reference`, as in a header Location, means when it comes from `base`.
Result<Url> resolve_reference(const Url& base, std::string_view reference);

}  // namespace hamster::http
