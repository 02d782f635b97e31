// Reads a secret that somebody has chosen. No error quotes it.
#pragma once

#include <string>

#include "base/result.h"
#include "cli/terminal.h"

namespace hamster::cli {

// From a file as editors and shells save it, without the blanks around it. `-` is standard input;
// at a terminal it asks, and does not show what is typed. `what` names it for people.
Result<std::string> read_chosen_secret(const std::string& path, Terminal& terminal,
                                       const std::string& what = "secret key");

}  // namespace hamster::cli
