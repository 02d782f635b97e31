#include "cli/metrics/figures.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdint>

#include "base/encoding.h"
#include "base/units.h"

namespace hamster::cli::figures {

namespace {

constexpr double kLargest = 1e18;  // fits 64 bits

std::uint64_t magnitude(double value) {
    return static_cast<std::uint64_t>(std::min(std::round(std::abs(value)), kLargest));
}
std::string sign_of(double value) { return value < 0 ? "-" : ""; }
bool begins_character(char byte) { return (static_cast<unsigned char>(byte) & 0xC0U) != 0x80U; }

}  // namespace

std::string count(Figure value) {
    if (!value) return "-";
    const double size = std::abs(*value);
    if (size >= 1e9) return fmt::format("{:.1f}G", *value / 1e9);
    if (size >= 1e6) return fmt::format("{:.1f}M", *value / 1e6);
    if (size >= 1e4) return fmt::format("{:.1f}k", *value / 1e3);
    if (size >= 10) return fmt::format("{:.0f}", *value);
    return fmt::format("{:.2g}", *value);
}

std::string whole(Figure value) {
    if (!value) return "-";
    return std::trunc(*value) == *value ? fmt::format("{:.0f}", *value)
                                        : fmt::format("{:.6g}", *value);
}

std::string bytes(Figure value) {
    return value ? sign_of(*value) + base::bytes_text(magnitude(*value)) : "-";
}

std::string seconds(Figure value) {
    if (!value) return "-";
    const double size = std::abs(*value);
    if (size == 0) return "0 s";
    if (size < 0.001) return fmt::format("{:.2f} ms", *value * 1000);
    if (size < 0.01) return fmt::format("{:.1f} ms", *value * 1000);
    if (size < 1) return fmt::format("{:.0f} ms", *value * 1000);
    if (size < 10) return fmt::format("{:.1f} s", *value);
    return sign_of(*value) + base::duration_text(magnitude(*value));
}

std::string in_unit_of(std::string_view name, Figure value) {
    if (!value) return "-";
    if (name.ends_with("_total")) name.remove_suffix(6);
    if (name.ends_with("_bytes_per_second")) return bytes(value) + "/s";
    if (name.ends_with("_per_second")) return count(value) + "/s";
    if (name.ends_with("_bytes")) return bytes(value);
    const bool is_date = name.ends_with("_end_seconds") || name.ends_with("_backup_seconds");
    if (is_date) return *value > 0 ? base::iso8601(magnitude(*value * 1000)).substr(0, 16) : "-";
    if (name.ends_with("_seconds") || name.ends_with("_seconds_left")) return seconds(value);
    return whole(value);
}

std::size_t width_of(std::string_view text) {
    return static_cast<std::size_t>(std::ranges::count_if(text, begins_character));
}

std::string cut_at_word(std::string_view text, std::size_t width) {
    constexpr std::string_view kMark = " ...";
    if (width_of(text) <= width || width <= kMark.size()) return cut_to(text, width);
    const std::string fits = cut_to(text, width - kMark.size() + 1);
    const std::size_t space = fits.rfind(' ');
    if (space == std::string::npos) return cut_to(text, width);
    return fits.substr(0, space) + std::string(kMark);
}

std::string cut_to(std::string_view text, std::size_t width) {
    std::size_t end = 0;
    for (std::size_t seen = 0; end < text.size(); ++end) {
        if (begins_character(text[end]) && ++seen > width) break;
    }
    return std::string(text.substr(0, end));
}

std::vector<std::string> aligned(const std::vector<Row>& rows, std::size_t texts,
                                 std::size_t width) {
    constexpr std::size_t kGap = 2;
    std::vector<std::size_t> widths;
    for (const Row& row : rows) {
        widths.resize(std::max(widths.size(), row.size()));
        for (std::size_t i = 0; i < row.size(); ++i) {
            widths[i] = std::max(widths[i], width_of(row[i]));
        }
    }
    std::vector<std::string> lines;
    lines.reserve(rows.size());
    for (const Row& row : rows) {
        std::string line;
        for (std::size_t i = 0; i < row.size(); ++i) {
            if (i > 0 && width_of(line) + kGap + widths[i] > width) break;
            const std::string fill(widths[i] - width_of(row[i]), ' ');
            line.append(i > 0 ? kGap : 0, ' ').append(i < texts ? row[i] + fill : fill + row[i]);
        }
        line.erase(line.find_last_not_of(' ') + 1);
        lines.push_back(std::move(line));
    }
    return lines;
}

}  // namespace hamster::cli::figures
