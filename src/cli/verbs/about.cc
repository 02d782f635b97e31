// completion and version: what the binary says about itself.
#include <fmt/format.h>

#include <ostream>

#include "cli/help.h"
#include "cli/verbs.h"
#include "node/node.h"

namespace hamster::cli {

namespace {

int run_completion(const Args& args, Terminal& terminal) {
    const auto script = completion(verbs(), args.operands()[0]);
    if (!script) {
        terminal.err << "hamster: there are completions for bash, zsh and fish\n";
        return kExitUsage;
    }
    terminal.out << *script;
    return kExitOk;
}

int run_version(const Args& args, Terminal& terminal) {
    if (args.is_on("json")) {
        terminal.out << fmt::format("{{\"version\":\"{}\"}}\n", node::version());
    } else {
        terminal.out << fmt::format("hamster {}\n", node::version());
    }
    return kExitOk;
}

constexpr Flag kVersionFlags[] = {kJson};

constexpr Verb kAboutVerbs[] = {
    {"completion", "SHELL", "Print completions for bash, zsh or fish", {}, run_completion},
    {"version", "", "Print the version", kVersionFlags, run_version},
};

}  // namespace

std::span<const Verb> about_verbs() { return kAboutVerbs; }

}  // namespace hamster::cli
