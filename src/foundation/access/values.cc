#include "access/values.h"

#include <arpa/inet.h>

#include <algorithm>
#include <charconv>
#include <span>

namespace hamster::access {

namespace {

constexpr std::uint8_t kBitsOfIpv4 = 32;
constexpr std::uint8_t kBitsOfIpv6 = 128;

bool is_digit(char c) { return c >= '0' && c <= '9'; }

}  // namespace

std::optional<double> parse_number(std::string_view text) {
    // from_chars also reads "inf" and "nan".
    const std::string_view digits = text.starts_with('-') ? text.substr(1) : text;
    if (digits.empty() || !is_digit(digits.front())) return std::nullopt;
    double number = 0;
    const char* end = text.data() + text.size();
    const auto [stop, error] = std::from_chars(text.data(), end, number);
    if (error != std::errc{} || stop != end) return std::nullopt;
    return number;
}

std::optional<AddressRange> parse_range(std::string_view text) {
    const std::size_t slash = text.find('/');
    const std::string_view address = text.substr(0, slash);
    std::array<char, INET6_ADDRSTRLEN> copy{};  // inet_pton wants a zero at the end
    if (address.size() >= copy.size()) return std::nullopt;
    std::ranges::copy(address, copy.begin());

    AddressRange range;
    range.is_ipv4 = !address.contains(':');
    const int family = range.is_ipv4 ? AF_INET : AF_INET6;
    if (::inet_pton(family, copy.data(), range.bytes.data()) != 1) return std::nullopt;
    range.prefix_bits = range.is_ipv4 ? kBitsOfIpv4 : kBitsOfIpv6;
    if (slash != std::string_view::npos) {
        const std::string_view bits = text.substr(slash + 1);
        std::uint8_t number = 0;
        const char* end = bits.data() + bits.size();
        const auto [stop, error] = std::from_chars(bits.data(), end, number);
        if (error != std::errc{} || stop != end || number > range.prefix_bits) return std::nullopt;
        range.prefix_bits = number;
    }
    constexpr std::array<std::uint8_t, 12> kMapped = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF};
    if (!range.is_ipv4 && range.prefix_bits >= 96 &&
        std::ranges::equal(kMapped, std::span(range.bytes).first<12>())) {
        std::ranges::rotate(range.bytes, range.bytes.begin() + 12);
        std::ranges::fill(std::span(range.bytes).subspan<4>(), std::uint8_t{0});
        range.is_ipv4 = true;
        range.prefix_bits = static_cast<std::uint8_t>(range.prefix_bits - 96);
    }
    return range;
}

bool contains(const AddressRange& range, const AddressRange& address) {
    if (range.is_ipv4 != address.is_ipv4 || range.prefix_bits > address.prefix_bits) return false;
    const std::size_t whole = range.prefix_bits / 8U;
    const std::size_t rest = range.prefix_bits % 8U;
    if (!std::equal(range.bytes.begin(), range.bytes.begin() + static_cast<std::ptrdiff_t>(whole),
                    address.bytes.begin())) {
        return false;
    }
    return rest == 0 || ((range.bytes[whole] ^ address.bytes[whole]) >> (8U - rest)) == 0;
}

}  // namespace hamster::access
