// serve: runs the node until it is told to stop.
#include "cli/verbs/serve.h"

#include <fmt/format.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <memory>
#include <ostream>
#include <utility>

#include "base/log.h"
#include "cli/config/in_force.h"
#include "cli/config/root_keys.h"
#include "cli/config/warnings.h"
#include "cli/file_watch.h"
#include "cli/ownership.h"
#include "cli/serve_options.h"
#include "cli/system_facts.h"
#include "cli/text/first_commands.h"
#include "node/failed_disk.h"
#include "node/form.h"
#include "node/node.h"
#include "runtime/real/cgroup.h"
#include "runtime/real/descriptors.h"
#include "runtime/real/loops.h"
#include "runtime/real/supervisor.h"
#include "runtime/stop.h"

namespace hamster::cli {

using runtime::Task;
using runtime::real::Loops;

namespace {

// Control loop, but for nothing: signals are delivered there too.
struct Serving {
    runtime::real::Supervisor supervisor;
    // Of this run of the node: it is to stop, or to be opened again.
    std::unique_ptr<runtime::Stop> end = std::make_unique<runtime::Stop>();
    bool is_stop_asked = false;
    bool is_superseded = false;  // the node is to be opened again
    bool was_removed = false;
    bool has_missed_signal = false;  // SIGHUP, while the node was starting
    node::Node* node = nullptr;
    RootKeyReader read_root = {};  // null: root's key pair came from the environment
    bool has_tls = false;
    FileWatch tls_files = FileWatch();
    runtime::Time next_rebuild{INT64_MIN};

    // Once an hour at most: a disk may spoil each new index.
    void rebuild_index(runtime::Time now) {
        if (now < next_rebuild) return;
        next_rebuild = now + std::chrono::hours(1);
        LOG_WARN("cli", "the node starts again, to rebuild its shard index");
        is_superseded = true;
        end->request();
    }

    void read_tls_again() {
        tls_files.note_read();
        const auto reloaded = node->reload_tls();
        if (reloaded) {
            LOG_INFO("cli", "TLS certificate read again");
        } else {
            LOG_ERROR("cli", "the old TLS certificate stays: {}", reloaded.error().context);
        }
    }

    void read_again() {
        has_missed_signal = node == nullptr;
        if (node == nullptr) return;
        if (has_tls) read_tls_again();
        if (!has_tls && !read_root) {
            LOG_INFO("cli", "SIGHUP: this node has no file to read again");
        }
        if (!read_root) return;
        auto pairs = read_root();
        const std::size_t count = pairs ? pairs->size() : 0;
        const auto set = pairs ? node->set_root(std::move(*pairs)) : std::unexpected(pairs.error());
        if (set) {
            LOG_INFO("cli", "key pairs of root read again: {}", count);
        } else {
            LOG_ERROR("cli", "the old key pair of root stays: {}", set.error().context);
        }
    }

    void on_signal(int signal) {
        if (signal == SIGHUP) return read_again();
        if (is_stop_asked) ::_exit(kExitFailed);  // asked twice: at once
        LOG_INFO("cli", "stopping: requests under way may finish; once more to stop at once");
        ask_to_stop();
    }

    // Whether a start that waited for other nodes has failed only because it was told to end.
    [[nodiscard]] bool has_ended(const Error& error) const {
        return error.code == Code::kClosed && (is_stop_asked || is_superseded);
    }

    void ask_to_stop() {
        is_stop_asked = true;
        supervisor.say_stopping();
        end->request();
    }
};

// In a container nobody can send SIGHUP when a certificate has been renewed.
Task<void> watch_tls_files_until_end(runtime::Clock* clock, Serving* serving) {
    constexpr runtime::Micros kLookAtFilesEvery = std::chrono::seconds(5);
    while (true) {
        const bool goes_on = co_await serving->end->sleep(clock, kLookAtFilesEvery);
        if (!goes_on) co_return;
        if (serving->has_tls && serving->tls_files.has_changed()) serving->read_tls_again();
    }
}

// A core would put keys and bodies onto a disk. Where cores go to a program, the limit does not
// count, but the filter does: it leaves out all memory. See core(5).
void forbid_cores() {
    const rlimit none{0, 0};
    const bool is_limited = ::setrlimit(RLIMIT_CORE, &none) == 0;
    std::ofstream filter("/proc/self/coredump_filter");
    filter << "0" << std::flush;
    if (!is_limited || !filter) LOG_INFO("cli", "a core dump of this process could hold keys");
}

void fit_to_process(node::Options* options) {
    const auto machine_bytes = ::sysconf(_SC_PHYS_PAGES) * ::sysconf(_SC_PAGESIZE);
    node::fit_to_memory(options,
                        runtime::real::memory_limit(static_cast<std::uint64_t>(machine_bytes)));
    const std::int64_t usual = options->max_connections;
    const std::uint64_t most = runtime::real::raise_descriptor_limit();
    node::fit_to_descriptors(options, most);
    options->descriptor_limit = most;
    options->count_descriptors = runtime::real::count_descriptors;
    if (options->max_connections >= usual) return;
    LOG_WARN("cli",
             "this process may open only {} files: it takes {} connections at most. LimitNOFILE "
             "(systemd) or `ulimit -Hn` sets more",
             most, options->max_connections);
}

// With a token: makes the directory a member first, unless it is one already.
Task<Result<void>> join_first(Loops* loops, node::Options options, std::string token) {
    auto names = co_await loops->control().disk.list("");
    if (names && std::ranges::find(*names, node::kFormatFile) != names->end()) {
        CO_TRY_ASSIGN(const crypto::JoinToken decoded, crypto::decode(token));
        auto claimed = co_await node::claim_data_dir(&loops->control().disk);
        CO_TRY_ASSIGN(const node::Identity identity, claimed);
        if (identity.cluster != decoded.terms.cluster) {
            co_return fail(Code::kInvalid,
                           "this data directory belongs to another cluster than the token: choose "
                           "an empty one");
        }
        LOG_INFO("cli", "this node has joined before: -token is not needed any more");
        co_return Result<void>{};
    }
    crypto::OsKeySource keys;
    auto joined = co_await node::join_data_dir(&loops->control(), &keys, std::move(options),
                                               std::move(token));
    CO_TRY(joined);
    LOG_INFO("cli", "joined cluster {} as node {}", joined->cluster.hex(), joined->node.hex());
    co_return Result<void>{};
}

Task<Result<void>> init_first(Loops* loops, node::Options options, std::string data_dir) {
    auto claimed = co_await node::claim_if_unmade(&loops->control().disk);
    CO_TRY_ASSIGN(const bool is_unmade, claimed);
    if (!is_unmade) co_return Result<void>{};
    crypto::OsKeySource keys;
    auto made = co_await node::init_data_dir(&loops->control(), &keys, std::move(options));
    CO_TRY(made);
    LOG_INFO("cli",
             "{0} was empty: made a new store, cluster {1}. Copy {0}/{2} to a safe place: without "
             "it, the node does not start",
             data_dir, made->cluster.hex(), node::kSecretFile);
    co_return Result<void>{};
}

// What becomes of an empty data directory.
struct Beginning {
    std::string data_dir;
    std::string token;
    bool has_peers = false;
    bool may_init = false;

    [[nodiscard]] bool makes_node() const { return !token.empty() || has_peers || may_init; }
};

// A node that is meant for a cluster never makes a store of its own.
Task<Result<void>> make_node(Loops* loops, node::Options options, Beginning beginning) {
    crypto::OsKeySource keys;
    Result<void> made;
    if (!beginning.token.empty()) {
        made = co_await join_first(loops, std::move(options), std::move(beginning.token));
    } else if (beginning.has_peers) {
        made = co_await node::form_data_dir(&loops->control(), &keys, std::move(options));
    } else if (beginning.may_init) {
        made = co_await init_first(loops, std::move(options), std::move(beginning.data_dir));
    }
    co_return made;
}

Task<int> serve_main(Loops* loops, node::Options options, Beginning beginning, Serving* serving,
                     Terminal* terminal) {
    crypto::OsKeySource keys;
    options.stop = serving->end.get();
    options.on_waiting = [serving](const std::string& why) {
        serving->supervisor.say_waiting(why);
    };
    auto made = co_await make_node(loops, options, std::move(beginning));
    if (!made && !serving->has_ended(made.error())) {
        co_return report_error(*terminal, node::name_failed_disk(made.error()));
    }
    const std::string scheme = options.tls_cert.empty() ? "http" : "https";
    const std::string s3 = options.s3_address;
    const std::string admin = options.admin_address;
    const std::string commands = first_commands(options);
    options.on_removed = [serving] {
        serving->was_removed = true;
        serving->ask_to_stop();
    };
    options.on_superseded = [serving] {
        serving->is_superseded = true;
        serving->end->request();
    };
    options.on_damaged_index = [serving, loops] {
        serving->rebuild_index(loops->control().clock.now());
    };
    while (!serving->is_stop_asked) {
        const bool is_again = std::exchange(serving->is_superseded, false);
        serving->end = std::make_unique<runtime::Stop>();
        options.stop = serving->end.get();
        auto opened = co_await node::Node::open(&loops->control(), loops->io(), &keys, options);
        if (!opened && serving->has_ended(opened.error())) continue;
        if (!opened) co_return report_error(*terminal, opened.error());
        const std::unique_ptr<node::Node> node = std::move(*opened);
        serving->node = node.get();
        options.shards.accept_lost_segments = false;  // nobody has accepted what is lost later
        if (serving->has_missed_signal || (is_again && serving->read_root)) serving->read_again();
        const std::string ready = fmt::format(
            "hamster {} ready: {}, cluster {}{}", node::version(),
            s3.empty() ? "no S3" : fmt::format("S3 {}://{}", scheme, s3), node->cluster().address(),
            admin.empty() ? "" : fmt::format(", admin http://{}", admin));
        if (!node->cluster().roster().is_removed(node->identity().node)) {  // else it stops soon
            terminal->err << ready + "\n"
                          << console_line(options) << (::isatty(STDERR_FILENO) == 1 ? commands : "")
                          << std::flush;
            serving->supervisor.say_ready(ready);
        }
        co_await watch_tls_files_until_end(&loops->control().clock, serving);
        serving->node = nullptr;
        co_await node->stop();
    }
    LOG_INFO("cli", "stopped");
    co_return serving->was_removed ? kExitFailed : kExitOk;
}

}  // namespace

int run_serve(const Args& args, Terminal& terminal) {
    auto logging = set_up_log(args, terminal);
    if (!logging) return report_error(terminal, logging.error(), kExitUsage);
    forbid_cores();
    for (const std::string& text : setting_warnings(args, terminal)) LOG_WARN("cli", "{}", text);
    crypto::OsKeySource random;
    auto options = whole_options(args, terminal, &random);
    if (!options) {  // a name that cannot be resolved yet is worth another start
        const bool may_pass = options.error().code == Code::kUnavailable;
        return report_error(terminal, options.error(), may_pass ? kExitFailed : kExitUsage);
    }
    fit_to_process(&*options);
    options->system = system_facts();
    for (const InForce& setting : settings_in_force(args, options)) {
        if (setting.source != "default") options->settings[setting.name] = setting.value;
    }
    if (options->reconcile.allows_short_days) {
        LOG_WARN(
            "cli",
            "-lifecycle-day: objects expire after days of {} ms, by rules that are set from now "
            "on. This is for tests only",
            options->s3.lifecycle_day_ms);
    }
    const Beginning beginning{args.at("data-dir"), args.value("token").value_or(""),
                              !options->peers.addresses.empty(), args.is_on("init")};
    runtime::real::Options loop_options;
    loop_options.data_dir = args.at("data-dir");
    loop_options.create_data_dir = beginning.makes_node();
    const auto ours = check_ownership(loop_options.data_dir);
    if (!ours) return report_error(terminal, node::name_failed_disk(ours.error()));
    std::error_code unseen;
    const bool is_there = std::filesystem::is_directory(loop_options.data_dir, unseen);
    if (!is_there && !beginning.makes_node() && unseen != std::errc::io_error) {
        return report_error(
            terminal, {Code::kNotFound, fmt::format("there is no data directory {}. {}",
                                                    loop_options.data_dir, node::kNoNodeAdvice)});
    }
    auto loops = Loops::create(loop_options);
    if (!loops) return report_error(terminal, node::name_failed_disk(loops.error()));
    Loops* const raw = loops->get();
    const char* const supervisor = terminal.env("NOTIFY_SOCKET");
    Serving serving{runtime::real::Supervisor(supervisor == nullptr ? "" : supervisor)};
    serving.has_tls = !options->tls_cert.empty();
    if (serving.has_tls) serving.tls_files = FileWatch({options->tls_cert, options->tls_key});
    serving.read_root = root_key_reader(args);
    return raw->run(serve_main(raw, std::move(*options), beginning, &serving, &terminal),
                    [&serving](int signal) { serving.on_signal(signal); });
}

}  // namespace hamster::cli
