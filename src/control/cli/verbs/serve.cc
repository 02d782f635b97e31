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
#include <set>
#include <utility>

#include "base/log.h"
#include "cli/config/effective_settings.h"
#include "cli/config/root_keys.h"
#include "cli/config/warnings.h"
#include "cli/disks/owners.h"
#include "cli/disks/spare_socket.h"
#include "cli/file_watch.h"
#include "cli/serve_options.h"
#include "cli/system_facts.h"
#include "cli/text/first_commands.h"
#include "node/budget.h"
#include "node/failed_disk.h"
#include "node/service.h"
#include "runtime/real/cgroup.h"
#include "runtime/real/descriptors.h"
#include "runtime/real/drives/devices.h"
#include "runtime/real/loops.h"
#include "runtime/real/network.h"
#include "runtime/real/retained_listen_sockets.h"
#include "runtime/real/systemd_notifier.h"
#include "runtime/stop.h"

namespace hamster::cli {

using runtime::Task;
using runtime::real::Loops;

namespace {

// Used on the control event loop only, where signals are delivered too.
struct Serving {
    runtime::real::SystemdNotifier supervisor;
    std::unique_ptr<node::Service> service = nullptr;
    bool is_stop_asked = false;
    bool has_served = false;
    bool was_removed = false;
    bool has_missed_signal = false;  // SIGHUP, while the node was starting
    RootKeyReader read_root = {};    // null: root's key pair came from the environment
    const Args* args = nullptr;
    FileWatch root_files = FileWatch();
    bool has_tls = false;
    FileWatch tls_files = FileWatch();
    std::shared_ptr<runtime::real::RetainedListenSockets> ports =
        std::make_shared<runtime::real::RetainedListenSockets>();
    std::set<std::string> spare_sockets = {};
    const ServeHooks* hooks = nullptr;

    [[nodiscard]] node::Node* running() const { return service ? service->node() : nullptr; }

    void read_tls_again() {
        tls_files.mark_read();
        const auto reloaded = running()->reload_tls();
        if (reloaded) {
            LOG_INFO("cli", "TLS certificate read again");
        } else {
            LOG_ERROR("cli", "the old TLS certificate stays: {}", reloaded.error().context);
        }
    }

    void read_again() {
        has_missed_signal = running() == nullptr;
        if (has_missed_signal) return;
        if (has_tls) read_tls_again();
        if (!has_tls && !read_root) {
            LOG_INFO("cli", "SIGHUP: this node has no file to read again");
        }
        if (read_root) read_root_again();
    }

    void read_what_has_changed() {
        if (running() == nullptr) return;
        if (has_tls && tls_files.has_changed()) read_tls_again();
        if (read_root && root_files.has_changed()) read_root_again();
    }

    void read_root_again() {
        root_files = FileWatch(root_key_files(*args));  // one may name others now
        auto pairs = read_root();
        const std::size_t count = pairs ? pairs->size() : 0;
        const auto set =
            pairs ? service->set_root(std::move(*pairs)) : std::unexpected(pairs.error());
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

    void ask_to_stop() {
        is_stop_asked = true;
        supervisor.notify_stopping();
        if (service) service->ask_to_stop();
    }
};

// In a container nobody can send SIGHUP when a certificate or a secret has been renewed.
Task<void> watch_files_until_end(runtime::Clock* clock, Serving* serving,
                                 const runtime::Stop* end) {
    constexpr runtime::Micros kLookAtFilesEvery = std::chrono::seconds(5);
    while (true) {
        const bool goes_on = co_await end->sleep(clock, kLookAtFilesEvery);
        if (!goes_on) co_return;
        serving->read_what_has_changed();
    }
}

// A core dump would write keys and object data to a disk. Where cores are piped to a program, the
// size limit does not apply, but the dump filter does: it leaves out all memory. See core(5).
void forbid_cores() {
    const rlimit none{0, 0};
    const bool is_limited = ::setrlimit(RLIMIT_CORE, &none) == 0;
    std::ofstream filter("/proc/self/coredump_filter");
    filter << "0" << std::flush;
    if (!is_limited || !filter) LOG_INFO("cli", "a core dump of this process could hold keys");
}

Result<void> fit_to_process(node::Options* options) {
    const auto machine_bytes = ::sysconf(_SC_PHYS_PAGES) * ::sysconf(_SC_PAGESIZE);
    options->machine = {runtime::real::memory_limit(static_cast<std::uint64_t>(machine_bytes)),
                        runtime::real::usable_cores()};
    node::fit_to_memory(options, options->machine.memory_bytes);
    options->task_limit = runtime::real::task_limit();
    options->descriptor_limit = runtime::real::raise_descriptor_limit();
    options->count_descriptors = runtime::real::count_descriptors;
    const std::size_t disks = options->disks.paths.size();
    TRY(node::check_limits(*options, disks));
    const std::int64_t usual = options->max_connections;
    node::fit_to_limits(options, disks);
    if (options->max_connections < usual) {
        LOG_WARN(
            "cli",
            "this process may open only {} files: it takes {} connections at most. LimitNOFILE "
            "(systemd) or `ulimit -Hn` sets more",
            options->descriptor_limit, options->max_connections);
    }
    if (const std::size_t all = runtime::real::machine_cores(); options->machine.cores < all) {
        LOG_INFO("cli",
                 "this node starts threads for {} of its {} cores, because it may have only {} "
                 "tasks and {} open files",
                 options->machine.cores, all, options->task_limit.available(),
                 options->descriptor_limit);
    }
    return {};
}

// A node with several disks has "spare" control sockets outside of them. One without these removes
// the spare socket that another node may have for its path (claim_path()).
void notify_ready(const node::Options& options, Serving* serving, Terminal* terminal) {
    node::Node* const node = serving->running();
    const bool is_again = std::exchange(serving->has_served, true);
    if (serving->spare_sockets.empty()) claim_path(options.disks.paths.front());
    if (serving->has_missed_signal) serving->read_again();
    if (node->cluster().roster().is_removed(node->identity().node)) return;  // it stops soon
    const std::string scheme = options.tls_cert.empty() ? "http" : "https";
    const std::string& s3 = options.s3_address;
    const std::string& admin = options.admin_address;
    const std::string ready = fmt::format(
        "hamster {} ready: {}, cluster {}{}", node::version(),
        s3.empty() ? "no S3" : fmt::format("S3 {}://{}", scheme, s3), node->cluster().address(),
        admin.empty() ? "" : fmt::format(", admin http://{}", admin));
    if (serving->hooks->on_ready) serving->hooks->on_ready(options);
    const bool teaches = !is_again && ::isatty(STDERR_FILENO) == 1;
    terminal->err << ready + "\n"
                  << (options.website_url.empty() ? "" : "websites: " + options.website_url + "\n")
                  << console_line(options) << (teaches ? first_commands(options) : "")
                  << std::flush;
    serving->supervisor.notify_ready(ready);
}

Task<Result<void>> check_paths(Loops* loops, const node::Options* options, bool makes_node) {
    const node::DiskOptions& disks = options->disks;
    CO_TRY_ASSIGN(auto labelled, co_await check_owners(loops, disks, options->is_for_development));
    if (!labelled.empty() || makes_node) co_return Result<void>{};
    std::error_code unseen;
    const bool is_there = std::filesystem::is_directory(disks.paths.front(), unseen);
    if (is_there || unseen == std::errc::io_error) co_return Result<void>{};
    CO_TRY(runtime::real::check_mounted(disks.paths.front()));
    co_return std::unexpected(
        node::no_node_error("there is no data directory " + disks.paths.front()));
}

int report_end_of_node(const Error& error, const Serving* serving, Terminal* terminal) {
    if (serving->hooks->on_failure) serving->hooks->on_failure(error);
    return report_error(*terminal, error);
}

Task<int> serve_main(Loops* loops, node::Options options, node::BootstrapOptions bootstrap,
                     Serving* serving, Terminal* terminal) {
    auto checked = co_await check_paths(loops, &options, bootstrap.makes_node(options));
    if (!checked) {
        co_return report_end_of_node(node::explain_disk_failure(checked.error()), serving,
                                     terminal);
    }
    if (serving->is_stop_asked) co_return kExitOk;
    options.on_waiting = [serving, tell = options.on_waiting](const std::string& why,
                                                              Reason reason) {
        serving->supervisor.notify_waiting(why);
        if (tell) tell(why, reason);
    };
    options.on_removed = [serving] {
        serving->was_removed = true;
        serving->ask_to_stop();
    };
    options.disks.spare_address = [serving](const std::string& path) {
        return *serving->spare_sockets.insert(make_spare_address(path)).first;
    };
    options.worker_loop = [loops](const std::string& name) { return &loops->worker(name); };
    crypto::OsKeySource keys;
    node::Process process{&loops->control(), loops->io(), &loops->drives(), &keys,
                          [serving](bool keeps) { serving->ports->set_keeping(keeps); }};
    process.check_mounted = [](const std::string& path) {
        return runtime::real::check_mounted(path);
    };
    serving->service = node::Service::make(
        std::move(process), options, std::move(bootstrap),
        [&options, serving, terminal] { notify_ready(options, serving, terminal); });
    runtime::Stop end;
    runtime::Gate watching;
    runtime::spawn(loops->control().executor, watching, "watched files",
                   watch_files_until_end(&loops->control().clock, serving, &end));
    const auto served = co_await serving->service->run();
    end.request();
    co_await watching.close();
    serving->ports->set_keeping(false);
    for (const std::string& address : serving->spare_sockets) remove_spare_socket(address);
    serving->service.reset();
    if (!served) co_return report_end_of_node(served.error(), serving, terminal);
    LOG_INFO("cli", "stopped");
    co_return serving->was_removed ? kExitFailed : kExitOk;
}

}  // namespace

Exit run_serve(const Args& args, Terminal& terminal) { return run_serve_with(args, terminal, {}); }

Exit run_serve_with(const Args& args, Terminal& terminal, const ServeHooks& hooks) {
    TRY(value_or_exit(kExitUsage, set_up_log(args, terminal)));
    forbid_cores();
    for (const std::string& text : setting_warnings(args, terminal)) LOG_WARN("cli", "{}", text);
    crypto::OsKeySource random;
    FileWatch root_files(root_key_files(args));  // before they are read, so no change is missed
    auto options = whole_options(args, terminal, &random);
    if (!options) {  // a name that cannot be resolved yet is worth another start
        const bool may_pass = options.error().code == Code::kUnavailable;
        return fail_with(may_pass ? kExitFailed : kExitUsage, options.error());
    }
    TRY(value_or_exit(kExitFailed,
                      hooks.adjust ? hooks.adjust(&random, &*options) : Result<void>{}));
    TRY(value_or_exit(kExitFailed, fit_to_process(&*options)));
    options->system = system_facts();
    for (const EffectiveSetting& setting : effective_settings(args, options)) {
        if (setting.source != "default") options->settings[setting.name] = setting.value;
    }
    if (options->reconcile.allows_short_days) {
        LOG_WARN(
            "cli",
            "-lifecycle-day: objects expire after days of {} ms, by rules that are set from now "
            "on. This is for tests only",
            options->s3.lifecycle_day_ms);
    }
    const node::BootstrapOptions bootstrap{args.value("token").value_or(""), args.is_on("init"),
                                           hooks.may_serve, hooks.may_make_node};
    auto loops = Loops::create({});
    if (!loops) return fail_with(kExitFailed, node::explain_disk_failure(loops.error()));
    Loops* const raw = loops->get();
    const char* const supervisor = terminal.env("NOTIFY_SOCKET");
    Serving serving{runtime::real::SystemdNotifier(supervisor == nullptr ? "" : supervisor)};
    serving.has_tls = !options->tls_cert.empty();
    if (serving.has_tls) serving.tls_files = FileWatch({options->tls_cert, options->tls_key});
    serving.hooks = &hooks;
    serving.read_root = root_key_reader(args);
    serving.args = &args;
    serving.root_files = std::move(root_files);
    runtime::real::retain_listen_sockets_in(&raw->control().network, serving.ports);
    for (runtime::World* io : raw->io())
        runtime::real::retain_listen_sockets_in(&io->network, serving.ports);
    return raw->run(serve_main(raw, std::move(*options), bootstrap, &serving, &terminal),
                    [&serving](int signal) { serving.on_signal(signal); });
}

}  // namespace hamster::cli
