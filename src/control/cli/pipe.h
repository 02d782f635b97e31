// Lets a subcommand that prints for a long time notice that the reader of its output has gone, as
// with `| head`. SIGPIPE is ignored while a subcommand calls a node, so it has to check for a
// closed pipe itself.
#pragma once

#include <optional>

#include "cli/terminal.h"

namespace hamster::cli {

// Flushes the output. Returns nullopt if the subcommand may go on. Otherwise it returns the exit
// code: kExitOk if the reader has gone, or kExitFailed, with a message, if the output could not be
// written.
std::optional<int> end_of_output(Terminal& terminal);

}  // namespace hamster::cli
