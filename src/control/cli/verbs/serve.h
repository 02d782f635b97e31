// Implements `hamster serve`, which runs a node until a signal ends it. The MinIO-compatible
// `hamster server` and `hamster repair` run the same code with hooks. The subcommand's row and
// flags are in new_node.cc, with those of init and join, which share most of them.
#pragma once

#include <functional>

#include "cli/args.h"
#include "cli/terminal.h"
#include "node/node.h"

namespace hamster::cli {

Exit run_serve(const Args& args, Terminal& terminal);

// What `server` and `repair` change. Each function may be null.
struct ServeHooks {
    std::function<Result<void>(crypto::KeySource*, node::Options*)> adjust;
    // Called before the node is opened. If it returns false, the command ends instead.
    std::function<bool(const node::Identity&)> may_serve;
    std::function<void(const node::Options&)> on_ready;
    // Gets the error that ends the node, which is printed too. Earlier errors are returned.
    std::function<void(const Error&)> on_failure;
    bool may_make_node = true;  // false: -init, -token and -peers do nothing with empty disks
};
Exit run_serve_with(const Args& args, Terminal& terminal, const ServeHooks& hooks);

}  // namespace hamster::cli
