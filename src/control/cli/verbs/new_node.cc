// The subcommands `init`, which creates ("founds") a cluster, and `join`. Both make a data
// directory. The flags of `serve` are here too, because these two share most of them.
#include <fmt/format.h>
#include <unistd.h>

#include <ostream>
#include <utility>

#include "cli/config/sources.h"
#include "cli/confirm.h"
#include "cli/disks/paths.h"
#include "cli/key_wrappers.h"
#include "cli/offline.h"
#include "cli/serve_options.h"
#include "cli/test_settings.h"
#include "cli/verbs.h"
#include "cli/verbs/serve.h"
#include "node/node.h"

namespace hamster::cli {

using runtime::Task;

namespace {

Task<Result<int>> init(runtime::World* world, node::Options options, const Args* args,
                       Terminal* terminal) {
    crypto::OsKeySource keys;
    const bool encrypts = options.key_wrappers.present != nullptr;
    CO_TRY_ASSIGN(auto made, co_await node::init_data_dir(world, &keys, std::move(options)));
    terminal->out << fmt::format(
        "Initialised {0}: node {1} of cluster {2}.\n"
        "Copy {0}/{3} to a safe place: without it, the node does not start and the keys of all "
        "users are lost.\n{4}",
        args->at("data-dir"), made.node.hex(), made.cluster.hex(), node::kSecretFile,
        next_step(flags_of_disks(*args)));
    if (encrypts) {
        terminal->out << "All objects will be encrypted. Give `serve` the same -master-key-... "
                         "flag, on every node, and keep a copy of the master key.\n";
    }
    co_return kExitOk;
}

// Sets `would_survive_less` if the join was refused because it would reduce the cluster's
// redundancy.
Task<Result<int>> join(runtime::World* world, node::Options options, std::string token,
                       const Args* args, Terminal* terminal, bool* would_survive_less) {
    crypto::OsKeySource keys;
    auto joined = co_await node::join_data_dir(world, &keys, std::move(options), std::move(token));
    *would_survive_less = !joined && joined.error().code == Code::kPrecondition;
    CO_TRY(joined);
    terminal->out << fmt::format("Joined cluster {} as node {}.\n{}", joined->cluster.hex(),
                                 joined->node.hex(), next_step(flags_of_disks(*args)));
    co_return kExitOk;
}

// Refuses `init` if the settings make this node a member of a cluster with others, because it would
// found a second cluster.
Result<void> check_may_found(const Args& args) {
    for (const char* variable : {"HAMSTER_PEERS", "HAMSTER_TOKEN"}) {
        const auto found = args.sources->find_secret(variable);
        if (!found) continue;
        return fail(
            Code::kInvalid,
            fmt::format("{} says that this node belongs to a cluster with others, and `init` "
                        "would found another one. Run `hamster serve`: it needs no `init`",
                        found->source()));
    }
    return {};
}

Exit run_init(const Args& args, Terminal& terminal) {
    TRY(value_or_exit(kExitUsage, check_may_found(args)));
    TRY_ASSIGN(auto described, value_or_exit(kExitUsage, node_options(args)));
    TRY(value_or_exit(kExitUsage, read_test_settings(terminal, &described)));
    crypto::OsKeySource random;
    TRY_ASSIGN(auto wrappers,
               value_or_exit(kExitUsage, first_key_wrappers(args, terminal, &random)));
    described.key_wrappers = std::move(wrappers);
    return run_with_open_disks(args, Absent::kCreate, terminal, [&](const Offline* offline) {
        described.disks = offline->disks;
        return init(offline->world, std::move(described), &args, &terminal);
    });
}

Exit run_join(const Args& args, Terminal& terminal) {
    TRY_ASSIGN(auto described, value_or_exit(kExitUsage, node_options(args)));
    TRY(value_or_exit(kExitUsage, read_test_settings(terminal, &described)));
    // The node can join without its master key. It then encrypts its files when it starts.
    crypto::OsKeySource random;
    described.key_wrappers =
        first_key_wrappers(args, terminal, &random).value_or(crypto::KeyWrappers{});
    described.replaces = args.value("replaces").value_or("");
    described.accepts_less_redundancy = args.is_on("accept-less-redundancy");
    bool would_survive_less = false;
    const auto attempt = [&](const Offline* offline) {
        described.disks = offline->disks;
        return join(offline->world, described, args.at("token"), &args, &terminal,
                    &would_survive_less);
    };
    const int code = run_with_open_disks(args, Absent::kCreate, terminal, attempt);
    if (!would_survive_less || ::isatty(STDIN_FILENO) != 1) return code;
    if (!confirm("Join all the same? [y/N] ", "-accept-less-redundancy", terminal)) return code;
    described.accepts_less_redundancy = true;
    return run_with_open_disks(args, Absent::kCreate, terminal, attempt);
}

constexpr Flag only_flag(Flag flag) {
    flag.is_flag_only = true;
    return flag;
}

constexpr Flag secret_flag(Flag flag) {
    flag.is_secret = true;
    return flag;
}

constexpr Flag heading(std::string_view text, Flag first) {
    first.heading = text;
    return first;
}

constexpr Flag kLogLevel = with_choices(
    "debug info warn error", {"log-level", "LEVEL", "debug, info, warn or error", "info"});
constexpr Flag kNode{"node", "NAME",
                     "this node's name, unique in the cluster (default: the host name)", ""};
constexpr Flag kListen{"listen", "ADDRESS",
                       "where the other nodes connect: IP:PORT or NAME:PORT, which is remembered, "
                       "or :PORT for all addresses (default 127.0.0.1:7946)",
                       ""};
constexpr Flag kAdvertise{"advertise", "ADDRESS",
                          "HOST:PORT by which the other nodes reach this one, if different from "
                          "-listen; it is remembered",
                          ""};
constexpr Flag kZone{"zone", "NAME", "the rack, room or site of this machine", ""};
constexpr Flag kHost{"host", "NAME",
                     "the machine that this node runs on, for a pod or container: nodes on one "
                     "host fail together. It is remembered (default: the host name at each start)",
                     ""};
constexpr Flag kAcceptLess{
    "accept-less-redundancy", "",
    "join even if the cluster then survives the loss of fewer nodes, hosts or zones", ""};
constexpr Flag kCapacity{"capacity", "SIZE",
                         "the node's weight, not a limit: twice the size gets twice the shards "
                         "(default: the disk's size)",
                         ""};
constexpr Flag kReplaces =
    only_flag({"replaces", "NAME",
               "take over the shards of this member, up or down; it then leaves the cluster", ""});
constexpr Flag kOnSameDevice{
    "same-device", "",
    "for tests: accept directories on one device as separate disks, without real redundancy", ""};
constexpr Flag kInitFlags[] = {
    kDataDir,      kNode,     kListen,        kAdvertise,        kZone,
    kHost,         kCapacity, kMasterKeyFile, kMasterKeyCommand, kMasterKeyVault,
    kFurtherDisks, kFastDir,  kOnSameDevice};
constexpr Flag kJoinFlags[] = {
    kDataDir,
    {"token", "TOKEN", "what `hamster token` printed on a member", "", true},
    kNode,
    kListen,
    kAdvertise,
    kZone,
    kHost,
    kCapacity,
    kReplaces,
    kAcceptLess,
    kFurtherDisks,
    kFastDir,
    kOnSameDevice,
    kMasterKeyFile,
    kMasterKeyCommand,
    kMasterKeyVault};
constexpr Flag kServeFlags[] = {
    kDataDir,
    {"init", "", "create a new store first, if the directory is empty", ""},
    {"buckets", "NAME,...", "create these buckets if they are missing", ""},
    {"apply", "FILE", "make buckets, users and settings match this YAML file", ""},

    heading("Several disks", kFurtherDisks),
    kFastDir,
    with_choices(
        "never",
        {"rebuild-after", "TIME",
         "rebuild a disk's shards elsewhere after it is down this long, or `never`", "10m"}),
    kOnSameDevice,

    heading("S3 clients", {"s3", "ADDRESS", "where S3 clients connect; :9000 is all addresses",
                           "127.0.0.1:9000"}),
    {"no-s3", "", "do not serve S3 clients on this node", ""},
    {"tls-cert", "FILE", "serve HTTPS with this certificate chain (PEM); reloaded when it changes",
     ""},
    {"tls-key", "FILE", "the private key of the certificate (PEM)", ""},
    {"domain", "NAME",
     "serve buckets as host names, too: BUCKET.NAME. Separate several with commas. "
     "BUCKET.localhost always works",
     ""},
    {"region", "NAME", "the region that clients must use (default: any)", ""},
    {"trusted-proxy", "ADDRESS,...",
     "proxies in front of this node, such as 10.0.0.5 or 10.0.0.0/8: policies see the client's "
     "address, which they send in X-Forwarded-For",
     ""},

    heading(
        "Websites",
        with_choices(
            "none",
            {"website", "ADDRESS",
             "serve published buckets as websites here, with TLS if S3 has it; `none` disables it",
             ""})),
    {"website-domain", "NAME",
     "a website is at BUCKET.NAME, or at a host that is named like its bucket. Separate several "
     "with commas. Behind a proxy, write the first as a URL: https://NAME",
     ""},

    heading(
        "Console and monitoring",
        with_choices("none", {"admin", "ADDRESS",
                              "where the console, the admin API, /metrics, /healthz and /readyz "
                              "are served; `none` disables it (default: 127.0.0.1, S3 port + 1000)",
                              ""})),
    with_choices("none", {"console", "ADDRESS",
                          "serve the console and the admin API here instead, with TLS if S3 has "
                          "it; `none` disables it",
                          ""}),
    {"console-allow-http", "",
     "serve the console and the admin API without TLS beyond loopback, too. Keys then cross the "
     "network unencrypted",
     ""},
    secret_flag({"alert", "URL",
                 "send alarms to this URL, as `alert add` does, or run the program at this "
                 "absolute path for each message",
                 ""}),
    secret_flag({"heartbeat", "URL", "request this URL each minute while all is well", ""}),
    {"metrics-token", "TOKEN",
     "the bearer token with which /metrics shows the names of buckets and users beyond loopback",
     ""},
    {"public-url", "URL",
     "where clients reach S3, such as https://s3.example.com: for the links and settings that the "
     "console gives out",
     ""},
    kLogLevel,
    {"access-log", "", "log a line for each request", ""},

    heading("Cluster", kNode),
    kListen,
    kAdvertise,
    {"peers", "HOST:PORT,...",
     "form a cluster with these nodes, or join theirs. Give all nodes the same list, and the same "
     "HAMSTER_JOIN_SECRET",
     ""},
    {"token", "TOKEN", "join the cluster of this token first, if that has not been done yet", ""},
    kZone,
    kHost,
    kCapacity,
    kReplaces,
    kAcceptLess,

    heading("Signing in", {"root-key-file", "FILE",
                           "read root's key pair from this file of NAME=VALUE lines instead of the "
                           "environment; reloaded when it changes",
                           ""}),
    {"oidc-ca", "FILE", "the CAs of OpenID providers, as PEM (default: the system's)", ""},
    {"no-signature-v2", "",
     "refuse signature version 2, which boto3 and older tools use in presigned URLs", ""},
    with_choices("on off", {"mc-admin", "MODE",
                            "`on` or `off`: answer `mc admin` at the address of S3. It is on, "
                            "unless -console is `none`",
                            ""}),

    heading("Encryption", kMasterKeyFile),
    kMasterKeyCommand,
    kMasterKeyVault,
    {"old-master-key", "SOURCE",
     "the previous master key, until all keys are rotated: file:FILE, command:PROGRAM or vault:URL "
     "(with OLD_VAULT_TOKEN)",
     ""},
    {"allow-sse-c-http", "", "accept SSE-C keys over plain HTTP, for use behind a TLS proxy", ""},

    heading("Overload",
            with_choices("auto off none", {"request-limit", "RANGE",
                                           "concurrent requests per class. auto: adaptive; 4-64: "
                                           "adaptive within this range; off: no limit and no queue",
                                           "auto"})),
    {"shed-status", "STATUS",
     "HTTP status of SlowDown: 503, or 429 if a proxy treats 503 as a dead node", "503"},

    heading(
        "Tests and emergencies",
        {"allow-weak-keys", "", "for tests only: accept a short or well-known root key pair", ""}),
    {"development", "",
     "for development and CI: -allow-weak-keys, -same-device and -console-allow-http, with an "
     "alarm. Without a key pair, root is minioadmin, minioadmin",
     ""},
    {"isolated", "",
     "to test a backup or a clone: send nothing out, and talk only to isolated nodes. It lasts "
     "until "
     "`hamster confirm-move`",
     ""},
    only_flag({"lifecycle-day", "TIME",
               "for tests only: the length of a lifecycle day, such as 10s. Give it to all nodes, "
               "and then set the rules",
               ""}),
    only_flag({"accept-lost-segments", "",
               "start despite missing segment files, and abandon their data. Applies once; to use "
               "it again, first start without it",
               ""}),
};

constexpr std::string_view kServeLongHelp =
    "Each setting comes from the first of these that has it:\n"
    "  1. the flag        -log-level debug\n"
    "  2. the variable    HAMSTER_LOG_LEVEL=debug\n"
    "  3. the file        log-level = debug\n"
    "  4. the default\n\n"
    "-config or HAMSTER_CONFIG selects the file. The default is /etc/hamster/hamster.conf,\n"
    "unless that is for another data directory. A switch is true or false: -access-log=false.\n"
    "`hamster config check` shows the effective settings and their sources.\n\n"
    "Root's key pair comes from HAMSTER_ACCESS_KEY_ID and HAMSTER_SECRET_ACCESS_KEY, or else\n"
    "MINIO_ROOT_USER and MINIO_ROOT_PASSWORD. To read a secret from a file, append _FILE to its\n"
    "variable's name.\n";

constexpr Verb kNodeVerbs[] = {
    {"init", "", "Create a data directory for a new node", kInitFlags, run_init, "", Role::kNode},
    {"serve", "", "Run the node", kServeFlags, run_serve, kServeLongHelp, Role::kNode},
    {"join", "", "Create a data directory for a node of an existing cluster", kJoinFlags, run_join,
     "", Role::kNode},
};

}  // namespace

std::span<const Flag> serve_flags() { return kServeFlags; }
std::span<const Verb> node_verbs() { return kNodeVerbs; }

}  // namespace hamster::cli
