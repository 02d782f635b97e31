// Escapes user-controlled text, such as an object key, for output to a terminal or into one line of
// a report. Without this, such text could inject terminal control sequences, or forge a line. No
// I/O.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace hamster::base {

// Returns the length in bytes of the control character at the start of `text`, or 0 if there is
// none. Control characters are C0 and DEL; C1, which is 0xC2 followed by a byte below 0xA0; and the
// line separators and bidirectional marks U+2028 to U+202E and U+2066 to U+2069.
std::size_t control_bytes(std::string_view text);

// Replaces control characters with \n, \t or \xNN, byte by byte, and doubles each backslash, so
// that different texts stay different. `text` must be UTF-8.
std::string escape_for_display(std::string_view text);

}  // namespace hamster::base
