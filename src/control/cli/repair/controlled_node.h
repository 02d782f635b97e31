// The node on this machine, as `hamster repair` sees and controls it: through its control socket,
// its systemd unit if it has one, and otherwise as a child process (temporary_node.h). The
// functions are those of repair::Environment, where their contracts are. They block.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "cli/args.h"
#include "cli/repair/systemd_unit.h"
#include "cli/repair/temporary_node.h"
#include "cli/terminal.h"
#include "repair/environment.h"

namespace hamster::cli {

class ControlledNode {
  public:
    using Tell = std::function<void(repair::Notice)>;

    // The pointers outlive it. `unit` is null unless the node is a service.
    ControlledNode(const Args* args, const Terminal* terminal, const SystemdUnit* unit, Tell tell)
        : args_(args), terminal_(terminal), unit_(unit), tell_(std::move(tell)) {}

    Result<repair::NodeProcess> observe();
    Result<std::string> call(const std::string& route, std::string request);
    Result<void> start(bool accepts_lost_segments);
    Result<void> stop();
    Result<repair::OfflineReport> run_offline(const repair::OfflineStep& step);

    // Call it when the command ends. It stops the child. A service that was running or restarting
    // is started again even if it will fail, so that it comes up when a disk is plugged in later.
    Result<void> release();

  private:
    [[nodiscard]] std::string address() const;
    // The children run as this user. By the disks alone, one stray file of root would let them stay
    // root, and write files that the service cannot open. Empty without a service.
    [[nodiscard]] Result<std::string> user_of_service() const;
    // Returns nullopt if nobody listens on the control socket.
    Result<std::optional<repair::NodeProcess>> ask_socket();
    // For a node whose control socket is silent.
    Result<repair::NodeProcess> ask_supervisor();
    // Returns a node that serves, has said why it waits, or has stopped.
    Result<repair::NodeProcess> await_start();
    Result<void> start_child(bool accepts_lost_segments);
    void stop_child();
    Result<void> start_unit();
    Result<void> stop_unit();

    const Args* args_;
    const Terminal* terminal_;
    const SystemdUnit* unit_;
    Tell tell_;
    std::optional<TemporaryNode> child_;
    bool has_stopped_unit_ = false;
    bool has_answered_ = false;  // at the last look, and nothing has stopped it since
};

}  // namespace hamster::cli
