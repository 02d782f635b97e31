#include "cli/offline.h"

#include <fmt/format.h>
#include <unistd.h>

#include <boost/json/serialize.hpp>
#include <memory>

#include "admin/change_log.h"
#include "base/letters.h"
#include "cli/ownership.h"
#include "runtime/real/local_process.h"
#include "runtime/real/loops.h"

namespace hamster::cli {

int work_on(const std::string& data_dir, Absent absent, Terminal& terminal,
            const std::function<runtime::Task<int>(runtime::World*)>& work) {
    const auto ours = check_ownership(data_dir);
    if (!ours) return report_error(terminal, ours.error());
    runtime::real::Options options;
    options.data_dir = data_dir;
    options.create_data_dir = absent == Absent::kCreate;
    options.io_loops = 1;
    const auto loops = runtime::real::Loops::create(options);
    if (!loops) return report_error(terminal, loops.error());
    return (*loops)->run(work(&(*loops)->control()), [](int) { ::_exit(kExitFailed); });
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

std::string next_step(const std::string& data_dir) {
    return fmt::format(
        "Next: hamster serve -data-dir {}\n"
        "If Hamster is installed as a service: systemctl enable --now hamster\n",
        data_dir);
}

}  // namespace hamster::cli
