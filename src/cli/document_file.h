// Reads a policy or a key set from a file that is named on the command line.
#pragma once

#include <string>

#include "base/result.h"

namespace hamster::cli {

// UTF-8, never empty, and short enough for the control socket.
Result<std::string> read_document(const std::string& path);

}  // namespace hamster::cli
