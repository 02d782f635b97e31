// Lets a subcommand that prints for a long time notice that the reader of its output has gone, as
// with `| head`. SIGPIPE is ignored while a subcommand calls a node, so it has to check for a
// closed pipe itself.
#pragma once

#include <optional>

#include "cli/terminal.h"

namespace hamster::cli {

// Flushes the output. nullopt: go on. Else the exit code: kExitOk if its reader has gone, as `head`
// does; kExitFailed, with a message, if it could not be written.
std::optional<int> end_of_output(Terminal& terminal);

}  // namespace hamster::cli
