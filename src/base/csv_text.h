// Writes text of users, such as object keys, as one field of a CSV file, so that a spreadsheet does
// not run it as a formula. Pure.
#pragma once

#include <string>
#include <string_view>

namespace hamster::base {

// One field, quoted where RFC 4180 wants it, and where a spreadsheet may split: at `;` or a tab. It
// would compute what begins with = + - @, also behind blanks, or with a tab or a line break; an
// apostrophe in front keeps it text, and one more stands before a first apostrophe.
std::string csv_text(std::string_view text);

}  // namespace hamster::base
