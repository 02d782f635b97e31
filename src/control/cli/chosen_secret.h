// Reads a secret that the user supplies, such as the secret key for a new access key, from a file,
// from standard input or from a prompt. That keeps it off the command line, where other users could
// see it. No error message quotes the secret.
#pragma once

#include <string>

#include "base/result.h"
#include "cli/terminal.h"

namespace hamster::cli {

// Reads the file at `path` and trims surrounding whitespace. `-` means standard input; on a
// terminal it prompts, with echo off. `what` names the secret in messages.
Result<std::string> read_chosen_secret(const std::string& path, Terminal& terminal,
                                       const std::string& what = "secret key");

}  // namespace hamster::cli
