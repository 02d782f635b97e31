// ASCII case conversion and case-insensitive comparison. Unlike those of the C library, these
// functions ignore the locale and leave all other bytes unchanged. The keys of stored metadata rows
// depend on that.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace hamster::base {

constexpr char lower(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }
constexpr char upper(char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c; }

std::string lower_case(std::string_view text);
std::string upper_case(std::string_view text);

constexpr bool same_ignoring_case(std::string_view a, std::string_view b) {
    return std::ranges::equal(a, b, {}, lower, lower);
}
constexpr bool less_ignoring_case(std::string_view a, std::string_view b) {
    return std::ranges::lexicographical_compare(a, b, {}, lower, lower);
}

}  // namespace hamster::base
