// Produces warnings about settings that the user may expect to have an effect although they have
// none: misspelled variables, MinIO's variables, and lines of the file that a variable overrides.
// It also warns of unsafe ones, such as a secret in a world-readable file. Warnings name settings,
// never their values. The variables that Kubernetes injects for a Service are ignored.
#pragma once

#include <string>
#include <vector>

#include "cli/args.h"
#include "cli/terminal.h"

namespace hamster::cli {

// For `serve` and `config check`: one line each.
std::vector<std::string> setting_warnings(const Args& args, const Terminal& terminal);

}  // namespace hamster::cli
