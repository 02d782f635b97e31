// Parses and compares the numbers and IP address ranges that occur in the conditions of IAM
// policies, and in the request values that are compared with them. Nothing here allocates. Dates
// are parsed in base/dates.h. The formats are those of AWS:
// https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_condition_operators.html
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace hamster::access {

// 10, -1.5, 1e3.
std::optional<double> parse_number(std::string_view text);

// A CIDR range; a single address is a range of one. IPv4 and IPv6 never match each other, except
// that an IPv4 address may be written as ::ffff:192.0.2.1.
struct AddressRange {
    std::array<std::uint8_t, 16> bytes{};  // of IPv4 only the first four
    std::uint8_t prefix_bits = 0;
    bool is_ipv4 = false;
    bool operator==(const AddressRange&) const = default;
};
std::optional<AddressRange> parse_range(std::string_view text);  // 192.0.2.0/24, 2001:db8::/32
bool contains(const AddressRange& range, const AddressRange& address);

}  // namespace hamster::access
