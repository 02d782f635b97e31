// For verbs that print for long. SIGPIPE is ignored while they ask a node, so they must look
// themselves whether anybody reads what they print.
#pragma once

#include <optional>

#include "cli/terminal.h"

namespace hamster::cli {

// Flushes the output. nullopt: go on. Else the exit code: kExitOk if its reader has gone, as `head`
// does; kExitFailed, with a message, if it could not be written.
std::optional<int> end_of_output(Terminal& terminal);

}  // namespace hamster::cli
