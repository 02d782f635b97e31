// The node that `hamster repair` runs as its child, to learn why a start fails, or to work with a
// node that no supervisor can start. It is `serve` with the same settings, as the owner of the
// disks. But it has no port for clients, sends no alert or heartbeat, applies no declaration and
// never makes a new store. It ends with the command, also if that is killed.
#pragma once

#include <string>
#include <utility>

#include "cli/args.h"
#include "cli/repair/child_process.h"
#include "cli/terminal.h"

namespace hamster::cli {

class TemporaryNode {
  public:
    // `args` has the flags of `serve`. Returns at once, before the node is open. `user` is that of
    // the node's service, or empty.
    static Result<TemporaryNode> start(const Args& args, const Terminal& terminal,
                                       const std::string& user, bool accepts_lost_segments);

    // Reads what the node has reported, and returns whether it still runs.
    bool poll();
    // Returns when it has ended.
    void stop();

    // Why it has ended by itself.
    [[nodiscard]] Error why_ended() const;
    // Why its start has last waited. The text is empty if it has not.
    [[nodiscard]] const Error& last_wait() const { return last_wait_; }
    // Its control socket outside of the disks, which another user cannot find. May be empty.
    [[nodiscard]] const std::string& spare_address() const { return spare_address_; }

  private:
    explicit TemporaryNode(ChildProcess child) : child_(std::move(child)) {}

    ChildProcess child_;
    Error last_wait_;
    std::string spare_address_;
};

}  // namespace hamster::cli
