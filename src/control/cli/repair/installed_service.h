// Finds the systemd service that runs the node which `hamster repair` is to work on, and the
// settings with which it does: those of its command line, its variables and its file. So a start
// that `repair` tries fails or succeeds as that of the service would.
#pragma once

#include <optional>

#include "cli/args.h"
#include "cli/repair/systemd_unit.h"
#include "cli/terminal.h"

namespace hamster::cli {

struct InstalledService {
    SystemdUnit unit;
    Args args;  // a flag that was typed wins over the service's
    Terminal terminal;
};

// Returns nullopt unless this is root, and the unit `hamster` or `hamster@NAME` has the file of
// settings and the data directory of `args`. Fails if that unit's settings are invalid. On success
// the unit's variables are set in this process too, for the programs that a node runs.
Result<std::optional<InstalledService>> find_installed_service(const Args& args,
                                                               const Terminal& terminal);

}  // namespace hamster::cli
