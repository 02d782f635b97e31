// Asks the operator before something that cannot be undone. Without a terminal the answer is no.
#pragma once

#include <string>
#include <string_view>

#include "cli/terminal.h"

namespace hamster::cli {

// `question` ends with "[y/N] ". No without a terminal, and then says which flag agrees.
bool agrees(const std::string& question, std::string_view flag, Terminal& terminal);

}  // namespace hamster::cli
