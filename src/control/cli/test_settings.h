// Parses HAMSTER_TEST_SETTINGS, with which tests that run real processes shorten a node's timers
// and shrink its files, for example `garbage=6s,round=2s,files=4MiB`. A value can only be lowered.
// Nothing that guards data against wrong clocks, and nothing about object locks, can be set here.
#pragma once

#include "base/result.h"
#include "cli/terminal.h"
#include "node/node.h"

namespace hamster::cli {

// Changes nothing if the variable is not set; else it logs a warning. Errors are wrong environments
// (kExitUsage) and name the variable and the setting.
Result<void> read_test_settings(const Terminal& terminal, node::Options* options);

}  // namespace hamster::cli
