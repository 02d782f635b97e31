// A subcommand's view of its process: the output streams, the environment variables, and the exit
// codes that it may return. Subcommands get a `Terminal` as an argument instead of using the
// globals, so that tests can replace them.
#pragma once

#include <functional>
#include <iosfwd>
#include <string>
#include <vector>

#include "base/result.h"

namespace hamster::cli {

// Where a setting came from that was not typed on the command line, for error messages.
struct ValueOrigin {
    std::string name;    // -s3
    std::string value;   // empty for a secret
    std::string source;  // a variable, or a file and its line
};

struct Terminal {
    using Lookup = std::function<const char*(const char* name)>;

    std::ostream& out;
    std::ostream& err;
    Lookup env;                               // null for a variable that is not set
    std::vector<std::string> variables = {};  // the names of all
    std::string default_config = {};          // read if it exists; empty: none
    std::vector<ValueOrigin> origins = {};
};

// Exit codes of every subcommand; printed by `hamster help -all`.
inline constexpr int kExitOk = 0;
inline constexpr int kExitFailed = 1;
inline constexpr int kExitUsage = 2;       // the command line or the environment is wrong
inline constexpr int kExitNotRunning = 3;  // a running node is needed, and there is none

// Prints the error, and the origin of each setting that it mentions. Returns `code`.
int report_error(Terminal& terminal, const Error& error, int code = kExitFailed);

}  // namespace hamster::cli
