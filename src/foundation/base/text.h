// Normalizes the content of text files, which editors and shells save in various encodings and with
// various line endings, into the one form that Hamster's parsers accept: UTF-8 with LF and without
// a byte order mark. No I/O.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace hamster::base {

// Detects UTF-16 in either byte order, with or without a byte order mark.
bool is_utf16(std::string_view saved);

// Converts UTF-16 to UTF-8, removes byte order marks, and turns CR LF and CR into LF. Other bytes
// are unchanged, so the result need not be valid UTF-8. Leaves no copy in freed memory, because the
// text may be a key. Fails with kInvalid, and a context that begins with "it", names the cause and
// quotes none of the input.
Result<std::string> normalize_text(std::string_view saved);

// Returns the text without the spaces, tabs and line ends around it.
std::string_view trim_whitespace(std::string_view text);

}  // namespace hamster::base
