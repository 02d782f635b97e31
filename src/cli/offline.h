// Runs a verb that works on a data directory itself, instead of asking a running node.
#pragma once

#include <boost/json/object.hpp>
#include <functional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "cli/terminal.h"
#include "runtime/world.h"

namespace hamster::cli {

enum class Absent { kRefuse, kCreate };

// Runs `work`, which answers the exit code. Before it, whether this user may use the directory.
int work_on(const std::string& data_dir, Absent absent, Terminal& terminal,
            const std::function<runtime::Task<int>(runtime::World*)>& work);

// Writes the line of the log of changes for such a verb. No node runs, so it goes to the stderr of
// this process. `error`: null after a success.
void log_offline_change(const Terminal& terminal, std::string_view operation,
                        const boost::json::object& arguments, const Error* error);

// Lines that say how to start the node of this directory.
std::string next_step(const std::string& data_dir);

}  // namespace hamster::cli
