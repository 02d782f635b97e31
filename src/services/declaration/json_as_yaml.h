// Rewrites JSON so that libyaml accepts it, because a declaration file may be JSON too. YAML
// parsers refuse some valid JSON: a character that is written as two \u escapes, a tab before the
// document, a long name, or a line break before a colon. No I/O.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace hamster::declaration {

// Returns the same value, on the same line numbers, in a form that libyaml reads. Returns nullopt
// if `text` is not a JSON object.
std::optional<std::string> json_as_yaml(std::string_view text);

}  // namespace hamster::declaration
