// Turns the flags of `hamster bench`, and the access keys in the environment, into the options of
// the load generator (bench/options.h). It fills in the defaults that depend on the mode and the
// machine. A value out of range, or flags that contradict each other, give kInvalid with a message
// for the user.
#pragma once

#include "bench/options.h"
#include "cli/args.h"
#include "cli/terminal.h"

namespace hamster::cli {

Result<bench::Options> bench_options(const Args& args, const Terminal& terminal);

}  // namespace hamster::cli
