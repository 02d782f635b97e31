#include "cli/offline.h"

#include <fmt/format.h>
#include <unistd.h>

#include <memory>

#include "cli/ownership.h"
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

std::string next_step(const std::string& data_dir) {
    return fmt::format(
        "Next: hamster serve -data-dir {}\n"
        "If Hamster is installed as a service: systemctl enable --now hamster\n",
        data_dir);
}

}  // namespace hamster::cli
