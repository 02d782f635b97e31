// Runs a subcommand that works directly on a node's disks instead of calling a running node, such
// as `init` or `recover`. It starts the event loops, checks that this user may use the disks, and
// runs the work as a coroutine. If root runs it on another user's directory, the process switches
// to that user.
#pragma once

#include <boost/json/object.hpp>
#include <functional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "cli/args.h"
#include "cli/terminal.h"
#include "node/node.h"
#include "runtime/real/loops.h"

namespace hamster::cli {

// What to do if the node's directories do not exist yet.
enum class Absent { kRefuse, kCreate };

struct Offline {
    runtime::real::Loops* loops = nullptr;
    node::DiskOptions disks;
    std::vector<std::string> labelled;  // paths with a label, the file that identifies a disk
    // Only run_with_open_disks() sets this and `disks.set`.
    runtime::World* world = nullptr;
};
// Returns the exit code. An error is printed, and exits with kExitFailed whatever its code is.
using OfflineWork = std::function<runtime::Task<Result<int>>(const Offline*)>;

// Runs `work`, if this user may use the disks. It opens and locks none of them.
int run_without_opening_disks(const Args& args, Terminal& terminal, const OfflineWork& work);
// Like run_without_opening_disks(), but `on_error` gets an error, and returns the exit code.
int run_as_node_user(node::DiskOptions disks, const std::function<int(const Error&)>& on_error,
                     const OfflineWork& work);
// Opens the disks and runs `work`, if this user may use them.
int run_with_open_disks(const Args& args, Absent absent, Terminal& terminal,
                        const OfflineWork& work);

// Returns options with the external master key and root's key pair, as far as `args` has them.
// Either can decrypt node.key, the node's TLS key. If neither does, the error from that file says
// what is missing. `random` outlives the options.
node::Options options_to_unseal(const Args& args, const Terminal& terminal,
                                crypto::KeySource* random);

// Logs the change that such a subcommand has made. No node is running, so it goes to this process's
// standard error. `error` is null after a success.
void log_offline_change(const Terminal& terminal, std::string_view operation,
                        const boost::json::object& arguments, const Error* error);

// Lines that say how to start the node with these flags_of_disks().
std::string next_step(const std::string& flags);

}  // namespace hamster::cli
