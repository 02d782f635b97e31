// Turns the flags of `hamster bench` and the environment into the options of the load generator.
#pragma once

#include "bench/options.h"
#include "cli/args.h"
#include "cli/terminal.h"

namespace hamster::cli {

Result<bench::Options> bench_options(const Args& args, const Terminal& terminal);

}  // namespace hamster::cli
