// `hamster disk replace` for a node alone that does not start, because half of its disks are dead.
#pragma once

#include <string>

#include "cli/args.h"
#include "cli/terminal.h"

namespace hamster::cli {

// An empty `path` means the path of the old disk. Returns the exit code.
int replace_disk_offline(const Args& args, Terminal& terminal, const std::string& disk,
                         const std::string& path);

}  // namespace hamster::cli
