// Formats measured values (counts, bytes, durations) compactly for a terminal, and lays out tables
// of them in aligned columns. A `Figure` is a value that may be unknown, and is then shown as "-".
// Pure.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace hamster::cli::figures {

using Figure = std::optional<double>;

std::string count(Figure value);    // 0.25, 12, 1234, 56.7k
std::string whole(Figure value);    // 1234567
std::string bytes(Figure value);    // 1.5 GiB
std::string seconds(Figure value);  // 1.2 ms, 3 h 12 min
// Formats `value` in the unit with which the name of its metric or series ends.
std::string in_unit_of(std::string_view name, Figure value);

// Returns the width in characters; `text` is UTF-8.
std::size_t width_of(std::string_view text);
std::string cut_to(std::string_view text, std::size_t width);
// Cuts between two words if possible, and marks the cut with "...".
std::string cut_at_word(std::string_view text, std::size_t width);

using Row = std::vector<std::string>;
// One line for each row. The first `texts` columns are aligned left, the others right. Columns that
// would pass `width` are left out.
std::vector<std::string> aligned(const std::vector<Row>& rows, std::size_t texts,
                                 std::size_t width = std::string::npos);

}  // namespace hamster::cli::figures
