#include "cli/offline.h"

#include <fmt/format.h>
#include <unistd.h>

#include <boost/json/serialize.hpp>
#include <memory>

#include "admin/change_log.h"
#include "base/ascii_case.h"
#include "cli/config/root_keys.h"
#include "cli/disks/owners.h"
#include "cli/disks/paths.h"
#include "cli/key_wrappers.h"
#include "cli/ownership.h"
#include "node/disks/open_set.h"
#include "runtime/real/drives/devices.h"
#include "runtime/real/local_process.h"
#include "runtime/real/loops.h"

namespace hamster::cli {

namespace {

// Checks the owners of the disks. If that fails for root, the process switches to the node's user
// and checks again. It does so only after a failure, because the switch would wait for a disk that
// hangs.
runtime::Task<Result<std::vector<std::string>>> check_owners_as_node_user(const Offline* offline) {
    constexpr bool kForDevelopment = false;
    auto found = co_await check_owners(offline->loops, offline->disks, kForDevelopment);
    if (found || ::geteuid() != 0) co_return found;
    for (const std::string& path : offline->disks.paths) {
        CO_TRY_ASSIGN(const bool is_owner, switch_to_owner(path));
        if (!is_owner) continue;
        co_return co_await check_owners(offline->loops, offline->disks, kForDevelopment);
    }
    co_return found;
}

runtime::Task<int> check_and_work(Offline offline, const std::function<int(const Error&)>* on_error,
                                  const OfflineWork* work) {
    auto found = co_await check_owners_as_node_user(&offline);
    if (!found) co_return (*on_error)(found.error());
    offline.labelled = std::move(*found);
    const Result<int> outcome = co_await (*work)(&offline);
    co_return outcome ? *outcome : (*on_error)(outcome.error());
}

runtime::Task<Result<int>> open_and_work(Offline offline, Absent absent, Terminal* terminal,
                                         const OfflineWork* work) {
    runtime::World* const process = &offline.loops->control();
    disks::SetOptions wanted = node::set_options(process, offline.disks);
    wanted.may_make = absent == Absent::kCreate;
    wanted.check_mounted = [](const std::string& path) {
        return runtime::real::check_mounted(path);
    };
    CO_TRY_ASSIGN(const auto set, co_await disks::DiskSet::open(process, &offline.loops->drives(),
                                                                std::move(wanted)));
    offline.disks.set = set.get();
    offline.world = set->world();
    // The error is printed here, so that it does not wait until a failing disk is closed.
    const Result<int> outcome = co_await (*work)(&offline);
    co_return outcome ? *outcome : report_error(*terminal, outcome.error());
}

}  // namespace

int run_without_opening_disks(const Args& args, Terminal& terminal, const OfflineWork& work) {
    auto disks = disk_options(args);
    if (!disks) return report_error(terminal, disks.error(), kExitUsage);
    const auto print = [&terminal](const Error& error) { return report_error(terminal, error); };
    return run_as_node_user(std::move(*disks), print, work);
}

int run_as_node_user(node::DiskOptions disks, const std::function<int(const Error&)>& on_error,
                     const OfflineWork& work) {
    runtime::real::Options options;
    options.io_loops = 1;
    const auto loops = runtime::real::Loops::create(options);
    if (!loops) return on_error(loops.error());
    return (*loops)->run(check_and_work({loops->get(), std::move(disks), {}}, &on_error, &work),
                         nullptr);
}

int run_with_open_disks(const Args& args, Absent absent, Terminal& terminal,
                        const OfflineWork& work) {
    return run_without_opening_disks(args, terminal, [&](const Offline* offline) {
        return open_and_work(*offline, absent, &terminal, &work);
    });
}

node::Options options_to_unseal(const Args& args, const Terminal& terminal,
                                crypto::KeySource* random) {
    node::Options options;
    options.key_wrappers =
        first_key_wrappers(args, terminal, random).value_or(crypto::KeyWrappers{});
    if (const auto pairs = unchecked_root_keys(args)) {
        options.root = pairs->front();
        if (pairs->size() > 1) options.second_root = pairs->back();
    }
    return options;
}

void log_offline_change(const Terminal& terminal, std::string_view operation,
                        const boost::json::object& arguments, const Error* error) {
    base::LogRecord record = base::LogRecord::of_change(
        operation, error != nullptr ? base::to_string(error->code) : "ok");
    record.text("via", "offline");
    const auto pid = static_cast<std::uint32_t>(::getpid());
    admin::add_caller(&record, runtime::real::local_process(pid, ::geteuid()));
    record.object("arguments", boost::json::serialize(arguments));
    if (error != nullptr) record.text("reason", error->context);
    const char* const format = terminal.env("HAMSTER_LOG_FORMAT");
    const bool is_json = format != nullptr && base::lower_case(format) == "json";
    base::configure_log(base::LogLevel::kInfo,
                        is_json ? base::LogFormat::kJson : base::LogFormat::kHuman);
    record.write();
}

std::string next_step(const std::string& flags) {
    return fmt::format(
        "Next: hamster serve {}\n"
        "If Hamster is installed as a service: systemctl enable --now hamster\n",
        flags);
}

}  // namespace hamster::cli
