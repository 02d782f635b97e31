// hamster bench: a load generator for any S3 endpoint.
#include <fmt/format.h>
#include <unistd.h>

#include <optional>
#include <ostream>
#include <utility>

#include "bench/run.h"
#include "cli/bench_options.h"
#include "cli/verbs.h"
#include "http/dial.h"

namespace hamster::cli {

namespace {

constexpr runtime::Micros kFindEndpointWithin = std::chrono::seconds(30);

// All clients go to the first address of the name that accepts.
runtime::Task<Result<std::string>> find_endpoint(runtime::World* world, http::Origin endpoint) {
    const runtime::Time deadline = world->clock.now() + kFindEndpointWithin;
    auto addresses = co_await world->network.resolve(endpoint.host, endpoint.port, deadline);
    CO_TRY(addresses);
    if (addresses->size() == 1) co_return addresses->front();
    auto connected = co_await http::connect_any(world, std::move(*addresses), deadline);
    if (!connected) co_return fail(connected.error(), "cannot connect to " + endpoint.host);
    co_return (*connected)->peer();
}

// `run` has sockets of other loops: it must stay until these have stopped.
runtime::Task<int> bench_main(runtime::real::Loops* loops, bench::Shared* shared,
                              std::optional<bench::Run>* run, Terminal* terminal) {
    auto address = co_await find_endpoint(&loops->control(), shared->options->endpoint);
    if (!address) co_return report_error(*terminal, address.error(), kExitFailed);
    shared->address = std::move(*address);
    auto ended = co_await run->emplace(loops, shared, &terminal->out, &terminal->err).go();
    if (!ended) co_return report_error(*terminal, ended.error(), kExitFailed);
    co_return *ended ? kExitOk : kExitFailed;
}

}  // namespace

int run_bench(const Args& args, Terminal& terminal) {
    auto options = bench_options(args, terminal);
    if (!options) return report_error(terminal, options.error(), kExitUsage);
    runtime::real::Options loop_options;
    loop_options.io_loops = options->threads;
    loop_options.pool_threads = 1;
    auto loops = runtime::real::Loops::create(loop_options);
    if (!loops) return report_error(terminal, loops.error(), kExitFailed);
    const bool hashes = !options->unsigned_payload && !options->access_key_id.empty() &&
                        options->path.empty() && options->mode != bench::Mode::kList;
    const bench::Content content(options->size, hashes);
    bench::Shared shared;
    shared.options = &*options;
    shared.content = &content;
    std::optional<bench::Run> run;
    return (*loops)->run(bench_main(loops->get(), &shared, &run, &terminal), [&shared](int) {
        // The first ends the load, and what was made is cleaned up; the second ends it all.
        if (shared.stop.exchange(true)) ::_exit(kExitFailed);
    });
}

}  // namespace hamster::cli
