// The output streams and the environment of a verb, and the exit codes. Verbs get them as an
// argument, so that tests can replace them.
#pragma once

#include <functional>
#include <iosfwd>
#include <string>
#include <vector>

#include "base/result.h"

namespace hamster::cli {

// Of a value that the user has not typed into this command.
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

// Exit codes of every verb; printed by `hamster help -all`.
inline constexpr int kExitOk = 0;
inline constexpr int kExitFailed = 1;
inline constexpr int kExitUsage = 2;       // the command line or the environment is wrong
inline constexpr int kExitNotRunning = 3;  // the verb needs the running node, and there is none

// Says what went wrong, and where the settings come from that it mentions; the exit code.
int report_error(Terminal& terminal, const Error& error, int code = kExitFailed);

}  // namespace hamster::cli
