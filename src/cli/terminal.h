// The output streams and the environment of a verb, and the exit codes. Verbs get them as an
// argument, so that tests can replace them.
#pragma once

#include <iosfwd>

#include "base/result.h"

namespace hamster::cli {

struct Terminal {
    std::ostream& out;
    std::ostream& err;
    const char* (*env)(const char* name);
};

// Exit codes of every verb; printed by `hamster help`.
inline constexpr int kExitOk = 0;
inline constexpr int kExitFailed = 1;
inline constexpr int kExitUsage = 2;       // the command line or the environment is wrong
inline constexpr int kExitNotRunning = 3;  // the verb needs the running node, and there is none

// Says what went wrong; the exit code.
int report_error(Terminal& terminal, const Error& error, int code = kExitFailed);

}  // namespace hamster::cli
