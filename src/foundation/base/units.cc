#include "base/units.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <optional>

#include "base/ascii_case.h"
#include "base/encoding.h"

namespace hamster::base {

namespace {

// Far above any cluster, and below what means "no limit".
constexpr std::uint64_t kMostTypedBytes = 1ULL << 62U;
constexpr std::size_t kMostDecimals = 3;

// In any case of letters.
std::optional<std::uint64_t> bytes_in_unit(std::string_view typed) {
    const std::string unit = upper_case(typed);
    if (unit.empty() || unit == "B") return 1;
    const std::size_t power = std::string_view("KMGTP").find(unit[0]);
    const std::string_view rest = std::string_view(unit).substr(1);
    if (power == std::string_view::npos || (!rest.empty() && rest != "IB" && rest != "B")) {
        return std::nullopt;
    }
    std::uint64_t bytes = 1;
    for (std::size_t i = 0; i <= power; ++i) bytes *= rest == "B" ? 1000 : 1024;
    return bytes;
}

}  // namespace

Result<std::uint64_t> parse_bytes(std::string_view text) {
    const std::size_t unit_at = std::min(text.find_first_not_of("0123456789."), text.size());
    const std::string_view number = text.substr(0, unit_at);
    const std::size_t point = std::min(number.find('.'), number.size());
    const std::string_view decimals = point == number.size() ? "0" : number.substr(point + 1);
    const auto whole = parse_u64(number.substr(0, point));
    // A whole number has no zeros in front; decimals may.
    const std::size_t first_digit = std::min(decimals.find_first_not_of('0'), decimals.size() - 1);
    const auto fraction = parse_u64(decimals.substr(decimals.empty() ? 0 : first_digit));
    const auto unit = bytes_in_unit(text.substr(unit_at + (text.substr(unit_at).starts_with(' '))));
    if (!whole || !fraction || !unit || decimals.size() > kMostDecimals ||
        *whole > kMostTypedBytes / *unit || (*unit == 1 && *fraction != 0)) {
        return fail(Code::kInvalid,
                    fmt::format("`{}` is no size: say 4096, 500MiB, 1.5TiB or 2TB", text));
    }
    std::uint64_t part = *fraction * *unit;
    for (std::size_t i = 0; i < decimals.size(); ++i) part /= 10;
    return *whole * *unit + part;
}

std::string bytes_text(std::uint64_t bytes) {
    constexpr const char* kUnits[] = {"B", "KiB", "MiB", "GiB", "TiB", "PiB"};
    double value = static_cast<double>(bytes);
    std::size_t unit = 0;
    while (value >= 1024 && unit + 1 < std::size(kUnits)) {
        value /= 1024;
        ++unit;
    }
    return unit == 0 ? fmt::format("{} B", bytes) : fmt::format("{:.1f} {}", value, kUnits[unit]);
}

std::string duration_text(std::uint64_t seconds) {
    if (seconds < 60) return fmt::format("{} s", seconds);
    if (seconds < 3600) return fmt::format("{} min {} s", seconds / 60, seconds % 60);
    if (seconds < 86400) return fmt::format("{} h {} min", seconds / 3600, seconds / 60 % 60);
    return fmt::format("{} d {} h", seconds / 86400, seconds / 3600 % 24);
}

std::string count_text(std::uint64_t count, std::string_view what) {
    return fmt::format("{} {}{}", count, what, count == 1 ? "" : "s");
}

}  // namespace hamster::base
