#include "cli/repair/offline_child.h"

#include <filesystem>
#include <optional>
#include <utility>

#include "admin/ops/repair_plan.h"
#include "base/log.h"
#include "cli/disks/paths.h"
#include "cli/offline.h"
#include "cli/ownership.h"
#include "cli/repair/child_process.h"
#include "cli/serve_options.h"
#include "runtime/real/drives/devices.h"

namespace hamster::cli {

namespace {

runtime::Task<Result<int>> take_offline_step(const Offline* offline, node::Options options,
                                             repair::OfflineStep step,
                                             Result<repair::OfflineReport>* report) {
    crypto::OsKeySource keys;
    node::Process process{&offline->loops->control(), {}, &offline->loops->drives(), &keys};
    process.check_mounted = [](const std::string& at) { return runtime::real::check_mounted(at); };
    options.disks = offline->disks;
    auto taken =
        co_await repair::run_offline_step(std::move(process), std::move(options), std::move(step));
    *report = std::move(taken);
    co_return kExitOk;
}

// The owner of the disks gets a copy of what perhaps only root can read.
Result<ReadableFile> input_of_step(const std::string& data_dir, const repair::OfflineStep& step) {
    if (step.path.empty() || step.remedy == base::Remedy::kReplaceMissingDisk) {
        return ReadableFile{step.path, {}};
    }
    return step.remedy == base::Remedy::kRestoreFile ? read_key_files_as_owner(data_dir, step.path)
                                                     : read_as_owner(data_dir, step.path);
}

Result<repair::OfflineReport> run_offline_here(const Args& args, const Terminal& terminal,
                                               const std::string& user, repair::OfflineStep step) {
    TRY_ASSIGN(node::DiskOptions disks, disk_options(args));
    crypto::OsKeySource random;
    node::Options options = options_to_unseal(args, terminal, &random);
    if (const auto served = serve_options(args, terminal)) options.peers = served->peers;
    TRY_ASSIGN(const ReadableFile input, input_of_step(args.at("data-dir"), step));
    step.path = input.path;
    TRY(switch_to_user(user));
    Result<repair::OfflineReport> report;
    const auto keep_error = [&](const Error& error) {
        report = std::unexpected(error);
        // A start would be refused for the same reason, which is what an examination asks about.
        if (!step.remedy) {
            report =
                repair::OfflineReport{.obstacle = std::string(admin::reason_name(error.reason)),
                                      .obstacle_text = error.context};
        }
        return kExitFailed;
    };
    (void)run_as_node_user(std::move(disks), keep_error, [&](const Offline* offline) {
        return take_offline_step(offline, options, step, &report);
    });
    std::error_code ignored;
    if (!input.copies.empty()) std::filesystem::remove_all(input.copies, ignored);
    return report;
}

void log_offline_step(const Args& args, const Terminal& terminal, const repair::OfflineStep& step,
                      const Error* error) {
    if (!step.remedy || step.is_preview) return;
    boost::json::object arguments{{"step", admin::remedy_name(*step.remedy)},
                                  {"data_dir", args.at("data-dir")}};
    if (!step.disk.empty()) arguments["disk"] = step.disk;
    if (!step.path.empty()) arguments["path"] = step.path;
    base::set_log_sink(nullptr);
    log_offline_change(terminal, "Repair", arguments, error);
}

}  // namespace

Result<repair::OfflineReport> run_offline_in_child(const Args& args, const Terminal& terminal,
                                                   const std::string& user,
                                                   const repair::OfflineStep& step,
                                                   const std::function<void()>& on_slow) {
    const auto work = [&](const ParentPipe& parent) {
        Result<repair::OfflineReport> report = run_offline_here(args, terminal, user, step);
        log_offline_step(args, terminal, step, report ? nullptr : &report.error());
        if (!report) return parent.send_error(report.error());
        parent.send(admin::to_json(std::move(*report)).as_object());
    };
    TRY_ASSIGN(ChildProcess child, ChildProcess::start(work));
    std::optional<boost::json::value> report;
    while (!child.has_ended()) {
        auto messages = child.receive(std::chrono::seconds(1));
        if (!messages.empty()) report.emplace(std::move(messages.back()));
        if (!report && !child.error() && !child.has_ended()) on_slow();
    }
    if (report) return admin::from_json<repair::OfflineReport>(*report);
    return std::unexpected(child.error().value_or(
        Error{Code::kIo, "the process that worked on the disks has ended without a result"}));
}

}  // namespace hamster::cli
