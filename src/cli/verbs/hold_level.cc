// hold-level: works on the data directory, whichever release runs on it, or none.
#include <fmt/format.h>

#include <ostream>

#include "cli/offline.h"
#include "cli/verbs.h"
#include "node/node.h"

namespace hamster::cli {

namespace {

runtime::Task<int> hold(runtime::World* world, bool is_held, bool as_json, Terminal* terminal) {
    auto done = co_await node::hold_level(world, is_held);
    if (!done) co_return report_error(*terminal, done.error());
    if (as_json) {
        terminal->out << fmt::format("{{\"holds_level\":{},\"level\":{}}}\n", is_held, *done);
    } else if (is_held) {
        terminal->out << fmt::format(
            "The cluster of this node stays at level {}, until you say -off.\n", *done);
    } else {
        terminal->out
            << "This node does not hold the level any more. Once it has risen, there is no "
               "way back to the release before.\n";
    }
    co_return kExitOk;
}

}  // namespace

int run_hold_level(const Args& args, Terminal& terminal) {
    return work_on(args.at("data-dir"), Absent::kRefuse, terminal, [&](runtime::World* world) {
        return hold(world, !args.is_on("off"), args.is_on("json"), &terminal);
    });
}

}  // namespace hamster::cli
