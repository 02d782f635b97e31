// Runs a function in a child process, which reports to its parent in lines of JSON through a pipe.
// `hamster repair` does all its work on disks this way. So it stays root, and can still run
// systemctl, while its children switch to the node's user for good.
//
// The child is forked and executes no program, so the parent must have no thread of its own at that
// time. The child has its own session, where the signals of the terminal do not reach it. Its log
// is hidden. Calls block.
#pragma once

#include <sys/types.h>

#include <boost/json/object.hpp>
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/result.h"
#include "runtime/real/os.h"

namespace hamster::cli {

// The child's end of the pipe.
class ParentPipe {
  public:
    explicit ParentPipe(runtime::real::Fd pipe) : pipe_(std::move(pipe)) {}

    void send(const boost::json::object& message) const;
    // The parent gets it from ChildProcess::error(), with its code and its reason.
    void send_error(const Error& error) const;

  private:
    runtime::real::Fd pipe_;
};

class ChildProcess {
  public:
    // The child exits when `work` returns, and runs no destructor of the parent's objects.
    static Result<ChildProcess> start(const std::function<void(const ParentPipe&)>& work);

    // Returns the messages that have arrived. It waits up to `time` if there are none.
    std::vector<boost::json::object> receive(std::chrono::milliseconds time);
    // These say what receive() has found so far. A child that has crashed has an error too.
    [[nodiscard]] bool has_ended() const { return !pipe_; }
    [[nodiscard]] const std::optional<Error>& error() const { return error_; }

    // Sends SIGTERM, and returns when the child has ended and released its locks. One that takes
    // longer than `patience` is killed.
    void terminate(std::chrono::seconds patience);

  private:
    ChildProcess(pid_t pid, runtime::real::Fd pipe) : pid_(pid), pipe_(std::move(pipe)) {}
    void reap();

    pid_t pid_;
    runtime::real::Fd pipe_;  // closed once the child has been reaped
    std::string unread_;      // the beginning of a line
    std::optional<Error> error_;
};

}  // namespace hamster::cli
