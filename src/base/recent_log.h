// The last lines of the log, kept in memory for `hamster report`. People hand that file to
// strangers. So the access log, the log of changes and lines for debugging are not kept, and lines
// that may name objects lose the texts that were filled into them. Any thread.
#pragma once

#include <fmt/format.h>

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace hamster::base {

inline constexpr std::size_t kRecentLogLines = 2000;
// Stands where a text was.
inline constexpr std::string_view kLeftOut = "(left out)";

// False only for the rooms whose lines and errors are known to hold no key of an object.
bool may_name_objects(std::string_view room);
// As fmt::vformat(), with kLeftOut for all but numbers.
std::string format_without_texts(fmt::string_view format, fmt::format_args args);

void keep_log_line(std::string line);
// The oldest comes first.
std::vector<std::string> recent_log_lines();

}  // namespace hamster::base
