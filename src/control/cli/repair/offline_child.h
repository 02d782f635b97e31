// Takes an offline step of `hamster repair` (repair/offline_steps.h) in a child process, as the
// owner of the disks. A change is logged, as that of the single command would be.
#pragma once

#include <functional>
#include <string>

#include "cli/args.h"
#include "cli/terminal.h"
#include "repair/offline_steps.h"

namespace hamster::cli {

// Blocks until the child has ended, also after an interruption. Meanwhile it calls `on_slow` about
// once a second. `user` is that of the node's service, or empty.
Result<repair::OfflineReport> run_offline_in_child(const Args& args, const Terminal& terminal,
                                                   const std::string& user,
                                                   const repair::OfflineStep& step,
                                                   const std::function<void()>& on_slow);

}  // namespace hamster::cli
