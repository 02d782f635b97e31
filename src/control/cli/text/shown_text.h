// Escapes untrusted text, such as object keys, for output. Control characters are made visible, so
// that they cannot act as terminal escape sequences. There are variants for a shell argument, for
// text that is already laid out, and for JSON. Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/display_escape.h"

namespace hamster::cli {

using base::escape_for_display;

// One word for a shell, whatever is in it. With control characters it has the form $'...'.
std::string shell_word(std::string_view text);

// For text that is laid out already: lines, tabs, backslashes and the direction of writing stay.
// Only what a terminal takes for a command becomes \xNN. What escape_for_display() wrote stays as
// it is.
std::string without_controls(std::string_view text);
// Like without_controls(), but the direction of writing cannot be changed either.
std::string for_terminal(std::string_view text);
// The same JSON value: the controls that JSON allows in a string become \uNNNN.
std::string json_for_terminal(std::string_view text);

}  // namespace hamster::cli
