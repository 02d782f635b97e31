// Entry point of the hamster command.
#pragma once

#include <string>
#include <vector>

#include "cli/terminal.h"

namespace hamster::cli {

// `words` are those after the program's name; answers the exit code.
int run(const std::vector<std::string>& words, Terminal& terminal);

}  // namespace hamster::cli
