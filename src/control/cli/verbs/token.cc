// token: lets one new node join the cluster.
#include <fmt/format.h>

#include <ostream>

#include "admin/ops/members.h"
#include "bench/options.h"
#include "cli/control_client.h"
#include "cli/verbs.h"

namespace hamster::cli {

namespace {

Exit run_token(const Args& args, Terminal& terminal) {
    auto ttl = bench::parse_duration(args.at("ttl"));
    if (!ttl) return fail_usage("-ttl: " + ttl.error().context);
    return ask_and_show(args, terminal, admin::create_join_token,
                        {.ttl_ms = static_cast<std::uint64_t>(ttl->count() / 1000)},
                        [](const admin::JoinToken& answer) { return answer.token; });
}

constexpr Flag kTokenFlags[] = {
    kLocalNode, {"ttl", "TIME", "how long it can be used: 10m, 24h, 7d", "24h"}, kJson};

constexpr Verb kTokenVerbs[] = {
    {"token", "", "Print a token with which one new node can join", kTokenFlags, run_token},
};

}  // namespace

std::span<const Verb> token_verbs() { return kTokenVerbs; }

}  // namespace hamster::cli
