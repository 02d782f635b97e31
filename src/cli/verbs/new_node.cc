// init and join: the verbs that make a data directory.
#include <fmt/format.h>

#include <ostream>
#include <utility>

#include "cli/key_wrappers.h"
#include "cli/offline.h"
#include "cli/serve_options.h"
#include "cli/test_settings.h"
#include "cli/verbs.h"
#include "node/node.h"

namespace hamster::cli {

using runtime::Task;

namespace {

Task<int> init(runtime::World* world, node::Options options, std::string data_dir,
               Terminal* terminal) {
    crypto::OsKeySource keys;
    const bool encrypts = options.key_wrappers.present != nullptr;
    auto made = co_await node::init_data_dir(world, &keys, std::move(options));
    if (!made) co_return report_error(*terminal, made.error());
    terminal->out << fmt::format(
        "Initialised {0}: node {1} of cluster {2}.\n"
        "Copy {0}/{3} to a safe place: without it, the node does not start and the keys of all "
        "users are lost.\n{4}",
        data_dir, made->node.hex(), made->cluster.hex(), node::kSecretFile, next_step(data_dir));
    if (encrypts) {
        terminal->out << "All objects will be encrypted. Give `serve` the same -master-key-... "
                         "flag, on every node, and keep a copy of the master key.\n";
    }
    co_return kExitOk;
}

Task<int> join(runtime::World* world, node::Options options, std::string token,
               std::string data_dir, Terminal* terminal) {
    crypto::OsKeySource keys;
    auto joined = co_await node::join_data_dir(world, &keys, std::move(options), std::move(token));
    if (!joined) co_return report_error(*terminal, joined.error());
    terminal->out << fmt::format("Joined cluster {} as node {}.\n{}", joined->cluster.hex(),
                                 joined->node.hex(), next_step(data_dir));
    co_return kExitOk;
}

}  // namespace

int run_init(const Args& args, Terminal& terminal) {
    const std::string data_dir = args.at("data-dir");
    auto described = node_options(args);
    if (!described) return report_error(terminal, described.error(), kExitUsage);
    const auto shortened = read_test_settings(terminal, &*described);
    if (!shortened) return report_error(terminal, shortened.error(), kExitUsage);
    crypto::OsKeySource random;
    auto wrappers = first_key_wrappers(args, terminal, &random);
    if (!wrappers) return report_error(terminal, wrappers.error(), kExitUsage);
    described->key_wrappers = std::move(*wrappers);
    return work_on(data_dir, Absent::kCreate, terminal, [&](runtime::World* world) {
        return init(world, std::move(*described), data_dir, &terminal);
    });
}

int run_join(const Args& args, Terminal& terminal) {
    const std::string data_dir = args.at("data-dir");
    auto described = node_options(args);
    if (!described) return report_error(terminal, described.error(), kExitUsage);
    const auto shortened = read_test_settings(terminal, &*described);
    if (!shortened) return report_error(terminal, shortened.error(), kExitUsage);
    described->replaces = args.value("replaces").value_or("");
    return work_on(data_dir, Absent::kCreate, terminal, [&](runtime::World* world) {
        return join(world, std::move(*described), args.at("token"), data_dir, &terminal);
    });
}

}  // namespace hamster::cli
