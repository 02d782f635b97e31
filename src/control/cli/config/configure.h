// Fills in the settings that a subcommand's command line leaves open. The precedence is: flag,
// environment variable, configuration file, default. A flag that can lose data is accepted only on
// the command line, and a command that names one node never reads the default file of another.
// docs/reference/configuration.md has the rules.
#pragma once

#include <optional>
#include <string>

#include "base/result.h"
#include "cli/args.h"
#include "cli/config/sources.h"
#include "cli/terminal.h"

namespace hamster::cli {

// Completes `args` of a subcommand that has -config. Run the subcommand with the returned terminal:
// its variables include those of the file, and its errors say where a value came from.
Result<Terminal> configure(const Verb& verb, Args* args, const Terminal& terminal);

// Returns the default configuration file if it exists but is ignored, because it belongs to another
// data directory.
std::optional<std::string> skipped_file(const Args& args, const Terminal& terminal);

}  // namespace hamster::cli
