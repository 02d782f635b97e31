// `hamster serve`: runs the node until a signal ends it. Its row and its flags are in new_node.cc,
// with those of init and join, which share most of them.
#pragma once

#include "cli/args.h"
#include "cli/terminal.h"

namespace hamster::cli {

int run_serve(const Args& args, Terminal& terminal);

}  // namespace hamster::cli
