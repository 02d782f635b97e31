// Runs an external program as a child process, with limits on its time and output, and returns its
// standard output. The call blocks until the program ends, so make it on the thread pool and not on
// an event loop.
#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

#include "base/result.h"

namespace hamster::runtime::real {

struct ProgramLimits {
    std::chrono::milliseconds time{std::chrono::seconds(30)};  // then it is killed
    std::size_t output_bytes = 64U << 10U;                     // more is an error
};

// `arguments` begins with the program's path. The program gets `input` on its standard input, and
// the environment of this process without the variables that begin with HAMSTER_. SIGPIPE must be
// ignored, which `Loops` arranges. Fails with kNotFound if the program cannot be started; with
// kInvalid, and its standard error as the context, if it fails; and with kTimeout or kTooLarge if
// it exceeds a limit.
Result<std::string> run_program(const std::vector<std::string>& arguments, std::string_view input,
                                const ProgramLimits& limits = {});

}  // namespace hamster::runtime::real
