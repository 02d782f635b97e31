// Reads a small text file that is named on the command line, such as an IAM policy, a JSON Web Key
// Set or a CA certificate, usually to send it to the node. It checks only the size and the
// encoding, not whether the content is valid.
#pragma once

#include <string>

#include "base/result.h"
#include "cli/terminal.h"

namespace hamster::cli {

// Fails unless the file is UTF-8, not empty, and short enough for the control socket.
Result<std::string> read_document(const std::string& path);
// Reads the policy of a user or a key with read_document(), and prints the warnings that the
// console would show.
Result<std::string> read_policy(const std::string& path, Terminal& terminal);

}  // namespace hamster::cli
