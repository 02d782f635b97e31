// Escapes user-controlled text, such as an object key, as one field of a CSV file. It also prevents
// CSV injection, in which a spreadsheet would run the text as a formula. No I/O.
#pragma once

#include <string>
#include <string_view>

namespace hamster::base {

// Quotes the field where RFC 4180 requires it, and if it contains `;` or a tab, at which a
// spreadsheet may split. A spreadsheet would evaluate a field that begins with = + - @ (also after
// blanks), a tab or a line break, so such a field gets a leading apostrophe. So does one that
// already begins with an apostrophe.
std::string csv_field(std::string_view text);

}  // namespace hamster::base
