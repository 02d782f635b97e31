#include "cluster/identity/labels.h"

#include <algorithm>
#include <array>

#include "base/address.h"
#include "base/ascii_case.h"
#include "base/encoding.h"
#include "meta/schema/limits.h"
#include "meta/schema/node_rules.h"

namespace hamster::cluster {

namespace {

constexpr std::size_t kMostShown = 80;  // bytes of a wrong word in a message

struct Unit {
    std::string_view name;  // lower case
    std::uint64_t bytes;
};
constexpr std::array<Unit, 12> kUnits{{
    {"", 1},
    {"b", 1},
    {"kb", 1'000},
    {"mb", 1'000'000},
    {"gb", 1'000'000'000},
    {"tb", 1'000'000'000'000},
    {"pb", 1'000'000'000'000'000},
    {"kib", 1ULL << 10},
    {"mib", 1ULL << 20},
    {"gib", 1ULL << 30},
    {"tib", 1ULL << 40},
    {"pib", 1ULL << 50},
}};

std::string quoted(std::string_view text) {
    return "'" + std::string(text.substr(0, kMostShown)) + "'";
}

Result<std::string> parse_label(std::string_view what, std::string_view text) {
    if (meta::is_label(text)) return std::string(text);
    return fail(Code::kInvalid, quoted(text) + " is no " + std::string(what) +
                                    ": it must be 1 to 63 letters, digits, '.', '_' or '-'");
}

}  // namespace

Result<std::string> parse_node_name(std::string_view text) {
    return parse_label("name for a node", text);
}

Result<std::string> parse_zone(std::string_view text) {
    if (text.empty()) return std::string();
    return parse_label("zone", text);
}

Result<std::string> parse_host(std::string_view text) {
    const auto is_plain = [](char c) { return meta::is_label(std::string_view(&c, 1)); };
    // In other programs -host says where to listen. All nodes would count as one machine.
    const bool is_good = !text.empty() && text.size() <= meta::kMaxHostBytes &&
                         std::ranges::all_of(text, is_plain) && text != "0.0.0.0";
    if (is_good) return std::string(text);
    return fail(Code::kInvalid, quoted(text) +
                                    " is no name for a machine: -host must be 1 to 255 letters, "
                                    "digits, '.', '_' or '-'. To say where the node listens, use "
                                    "-s3 and -listen");
}

Result<std::uint64_t> parse_capacity(std::string_view text) {
    const std::size_t digits = std::min(text.find_first_not_of("0123456789"), text.size());
    const auto number = base::parse_u64(text.substr(0, digits));
    const auto unit = std::ranges::find(kUnits, base::lower_case(text.substr(digits)), &Unit::name);
    if (!number || *number == 0 || unit == kUnits.end() || *number > UINT64_MAX / unit->bytes) {
        return fail(Code::kInvalid, quoted(text) + " is no capacity: it must be a whole number " +
                                        "and a unit, such as 500GiB or 2TB");
    }
    return *number * unit->bytes;
}

Result<std::string> parse_listen(std::string_view text) {
    TRY_ASSIGN(const base::Address address, base::parse_address(text));
    return address.text();
}

Result<std::string> parse_advertise(std::string_view text) {
    TRY_ASSIGN(const base::Address address, base::parse_address(text));
    if (address.kind != base::Address::Kind::kAny) return address.text();
    return fail(Code::kInvalid, quoted(text) + " names no machine: the other nodes connect to it");
}

}  // namespace hamster::cluster
