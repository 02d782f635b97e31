// YAML parsers refuse some valid JSON: a character that is written as two \u escapes, a tab before
// the document, a long name, or a line break before a colon. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace hamster::transfer {

// The same value with the same lines, as libyaml reads it. nullopt: `text` is no JSON object.
std::optional<std::string> json_as_yaml(std::string_view text);

}  // namespace hamster::transfer
