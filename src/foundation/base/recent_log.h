// Keeps the last lines of the log in memory, for the diagnostic file of `hamster report`. Operators
// hand that file to strangers. So the access log, the log of administrative changes and debug lines
// are not kept, and in lines that may name objects the string arguments are redacted. There is one
// buffer for the process. Thread-safe.
#pragma once

#include <fmt/format.h>

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace hamster::base {

inline constexpr std::size_t kRecentLogLines = 2000;
// The placeholder for a redacted argument.
inline constexpr std::string_view kRedacted = "(left out)";

// Returns false only for the modules whose log lines and errors are known to contain no object key.
bool may_name_objects(std::string_view module_name);
// Like fmt::vformat(), but replaces every argument that is not a number with kRedacted.
std::string format_redacted(fmt::string_view format, fmt::format_args args);

void keep_log_line(std::string line);
// The oldest comes first.
std::vector<std::string> recent_log_lines();

}  // namespace hamster::base
