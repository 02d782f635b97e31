#include "declaration/json_as_yaml.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <boost/json/parse.hpp>
#include <cstdint>

namespace hamster::declaration {

namespace json_reading {
namespace {

constexpr std::string_view kBlanks = " \t\r\n";

// In printable ASCII. `text` is valid UTF-8.
void append_quoted(std::string_view text, std::string* out) {
    *out += '"';
    while (!text.empty()) {
        const auto first = static_cast<unsigned char>(text.front());
        const auto ones = static_cast<std::size_t>(std::countl_one(first));
        const std::string_view bytes = text.substr(0, std::max<std::size_t>(ones, 1));
        std::uint32_t point = first & (0x7FU >> ones);
        for (const char more : bytes.substr(1))
            point = (point << 6U) | (static_cast<unsigned char>(more) & 0x3FU);
        const bool is_plain = point >= ' ' && point <= '~' && point != '"' && point != '\\';
        *out += is_plain ? std::string(bytes) : fmt::format("\\U{:08x}", point);
        text.remove_prefix(bytes.size());
    }
    *out += '"';
}

// Of the string with which valid JSON begins here, with its quotes.
std::size_t length_of_string(std::string_view json) {
    std::size_t at = 1;
    while (json[at] != '"') at += json[at] == '\\' ? 2U : 1U;
    return at + 1;
}

}  // namespace
}  // namespace json_reading

std::optional<std::string> json_as_yaml(std::string_view text) {
    using json_reading::kBlanks;
    boost::system::error_code error;
    if (!boost::json::parse(text, error).is_object()) return std::nullopt;
    std::string out;
    while (!text.empty()) {
        if (text.front() != '"') {
            out += text.front() == '\t' || text.front() == '\r' ? ' ' : text.front();
            text.remove_prefix(1);
            continue;
        }
        const std::string_view quoted = text.substr(0, json_reading::length_of_string(text));
        text.remove_prefix(quoted.size());
        // A name with this mark has no limit of length, and its colon can be in a later line.
        if (text[text.find_first_not_of(kBlanks)] == ':') out += "? ";
        json_reading::append_quoted(boost::json::parse(quoted, error).get_string(), &out);
    }
    return out;
}

}  // namespace hamster::declaration
