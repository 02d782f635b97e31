#include "base/address.h"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>

#include "base/ascii_case.h"
#include "base/encoding.h"

namespace hamster::base {

namespace {

constexpr std::size_t kMaxHostLabel = 63;
constexpr std::size_t kAddressBytesShown = 80;

// Nullopt: it is no address of this family.
std::optional<Address::Kind> kind_of_ip(int family, std::string_view text) {
    std::array<unsigned char, sizeof(in6_addr)> bytes{};
    if (text.contains('\0') || inet_pton(family, std::string(text).c_str(), bytes.data()) != 1) {
        return std::nullopt;
    }
    const bool is_zero = std::ranges::all_of(bytes, [](unsigned char b) { return b == 0; });
    return is_zero ? Address::Kind::kAny : Address::Kind::kIp;
}

// With '_', which Docker Compose allows. 10.0.0.300 is a mistyped address, and no name.
bool is_host_name(std::string_view text) {
    constexpr std::string_view kAllowed = "abcdefghijklmnopqrstuvwxyz0123456789-_";
    if (text.ends_with('.')) text.remove_suffix(1);
    for (;;) {
        const std::string_view label = text.substr(0, text.find('.'));
        if (label.empty() || label.size() > kMaxHostLabel || label.starts_with('-') ||
            label.find_first_not_of(kAllowed) != std::string_view::npos) {
            return false;
        }
        if (label.size() == text.size()) {
            return label.find_first_not_of("0123456789") != std::string_view::npos;
        }
        text.remove_prefix(label.size() + 1);
    }
}

std::optional<Address::Kind> kind_of_host(std::string_view host) {
    if (host.empty()) return Address::Kind::kAny;
    if (host.starts_with('[') && host.ends_with(']')) {
        return kind_of_ip(AF_INET6, host.substr(1, host.size() - 2));
    }
    if (is_host_name(host)) return Address::Kind::kName;
    return kind_of_ip(AF_INET, host);
}

std::unexpected<Error> wrong_address(std::string_view text, std::string_view why) {
    std::string shown(text.substr(0, kAddressBytesShown));
    std::ranges::replace_if(shown, [](unsigned char c) { return c < ' ' || c > '~'; }, '?');
    return fail(Code::kInvalid, fmt::format("'{}'{}", shown, why));
}

}  // namespace

std::string Address::text() const { return fmt::format("{}:{}", host, port); }

bool Address::is_loopback() const {
    if (kind == Kind::kName) return host.ends_with(".localhost");
    return kind == Kind::kIp && (host.starts_with("127.") || host == "[::1]");
}

std::string Address::first_label() const {
    return kind == Kind::kName ? host.substr(0, host.find('.')) : std::string();
}

Result<Address> parse_address(std::string_view text) {
    if (text.size() > kMaxAddressText) return wrong_address(text, " is longer than 255 bytes");
    if (text.contains("://")) return wrong_address(text, " is a URL: write only HOST:PORT");
    const std::size_t colon = text.rfind(':');
    const auto port =
        colon == std::string_view::npos ? std::nullopt : parse_u64(text.substr(colon + 1));
    if (const auto bare = parse_u64(text); bare && *bare > 0 && *bare <= UINT16_MAX) {
        return wrong_address(text,
                             fmt::format(" is not HOST:PORT: write :{0} or 127.0.0.1:{0}", *bare));
    }
    if (!port || *port == 0) return wrong_address(text, " is not HOST:PORT");
    if (*port > UINT16_MAX) return wrong_address(text, ": the highest port is 65535");
    std::string host = lower_case(text.substr(0, colon));
    if (host == "localhost") host = "127.0.0.1";
    const auto kind = kind_of_host(host);
    if (!kind) {
        return wrong_address(text,
                             ": the host must be a name, an IPv4 address, or an IPv6 "
                             "address in brackets");
    }
    return Address{*kind, std::move(host), static_cast<std::uint16_t>(*port)};
}

bool is_named_address(std::string_view text) {
    const auto address = parse_address(text);
    return address && address->kind == Address::Kind::kName;
}

}  // namespace hamster::base
