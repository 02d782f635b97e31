// Writes text of users, such as object keys, into a line for people. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace hamster::base {

// Bytes of the control character at the beginning of `text`; 0: there is none. C0 and DEL; C1,
// which is 0xC2 and a byte below 0xA0; the separators of lines and the marks that change the
// direction of writing: U+2028 to U+202E and U+2066 to U+2069.
std::size_t control_bytes(std::string_view text);

// What would steer a terminal, or break a line, becomes \n, \t or \xNN, byte by byte; a backslash
// becomes two, so that every text can be told from every other one. `text` is UTF-8.
std::string shown_text(std::string_view text);

}  // namespace hamster::base
