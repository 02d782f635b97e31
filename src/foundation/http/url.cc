#include "http/url.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "access/values.h"
#include "base/ascii_case.h"
#include "base/encoding.h"

namespace hamster::http {

namespace {

constexpr std::uint16_t default_port(bool tls) { return tls ? 443 : 80; }

std::string in_brackets(const std::string& host) {
    return host.contains(':') ? "[" + host + "]" : host;
}

Result<Origin> parse_authority(bool tls, std::string_view text) {
    if (text.contains('@')) return fail(Code::kInvalid, "the URL must not have a user's name");
    const bool is_v6 = text.starts_with('[') && text.contains(']');
    const std::size_t end = is_v6 ? text.find(']') + 1 : std::min(text.find(':'), text.size());
    Origin origin{tls, base::lower_case(is_v6 ? text.substr(1, end - 2) : text.substr(0, end)),
                  default_port(tls)};
    const char* const letters =
        is_v6 ? "0123456789abcdef:." : "0123456789abcdefghijklmnopqrstuvwxyz-._";
    if (origin.host.empty() || origin.host.find_first_not_of(letters) != std::string::npos ||
        (is_v6 && !(origin.host.contains(':') && access::parse_range(origin.host)))) {
        return fail(Code::kInvalid, "the host of the URL is no name and no address");
    }
    if (end == text.size()) return origin;
    const auto port = base::parse_u64(text.substr(end + 1));
    if (text[end] != ':' || !port || *port == 0 || *port > UINT16_MAX) {
        return fail(Code::kInvalid, "the port of the URL is no number from 1 to 65535");
    }
    origin.port = static_cast<std::uint16_t>(*port);
    return origin;
}

// RFC 3986, section 5.2.4. `target` begins with a slash.
std::string without_dot_segments(std::string_view target) {
    const std::size_t query = std::min(target.find('?'), target.size());
    std::vector<std::string_view> kept;
    for (std::size_t at = 1; at <= query;) {
        const std::size_t end = std::min(target.find('/', at), query);
        const std::string_view segment = target.substr(at, end - at);
        if (segment == ".." && !kept.empty()) kept.pop_back();
        if (segment != "." && segment != "..") {
            kept.push_back(segment);
        } else if (end == query) {
            kept.emplace_back();
        }
        at = end + 1;
    }
    return fmt::format("/{}{}", fmt::join(kept, "/"), target.substr(query));
}

}  // namespace

std::string Origin::host_and_port() const { return fmt::format("{}:{}", in_brackets(host), port); }

std::string Origin::host_header() const {
    return port == default_port(tls) ? in_brackets(host) : host_and_port();
}

std::string Origin::text() const { return (tls ? "https://" : "http://") + host_header(); }

bool Origin::is_loopback() const {
    if (host == "localhost" || host.ends_with(".localhost")) return true;
    const auto address = access::parse_range(host);
    if (!address) return false;
    return address->is_ipv4 ? address->bytes[0] == 127 : address == access::parse_range("::1");
}

Result<Url> parse_url(std::string_view text) {
    if (std::ranges::any_of(text, [](unsigned char c) { return c <= ' ' || c > '~'; })) {
        return fail(Code::kInvalid, "the URL has a space or a character that is not encoded");
    }
    const std::size_t colon = text.find("://");
    const std::string scheme = base::lower_case(text.substr(0, colon));
    if (colon == std::string_view::npos || (scheme != "http" && scheme != "https")) {
        return fail(Code::kInvalid, "the URL does not begin with https:// or http://");
    }
    text = text.substr(0, text.find('#')).substr(colon + 3);
    const std::size_t end = std::min(text.find_first_of("/?"), text.size());
    TRY_ASSIGN(Origin origin, parse_authority(scheme == "https", text.substr(0, end)));
    const std::string target(text.substr(end));
    return Url{std::move(origin), target.starts_with('/') ? target : "/" + target};
}

Result<Url> resolve_reference(const Url& base, std::string_view reference) {
    const std::string given(reference.substr(0, reference.find('#')));
    if (given.empty()) return base;
    if (given.find(':') < given.find_first_of("/?")) return parse_url(given);
    if (given.starts_with("//")) return parse_url((base.origin.tls ? "https:" : "http:") + given);
    const std::string path = base.target.substr(0, base.target.find('?'));
    if (given.starts_with('?')) return parse_url(base.origin.text() + path + given);
    const std::string folder = given.starts_with('/') ? "" : path.substr(0, path.rfind('/') + 1);
    return parse_url(base.origin.text() + without_dot_segments(folder + given));
}

}  // namespace hamster::http
