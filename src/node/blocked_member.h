// A member of a cluster whose disks keep it from starting. It does not exit: a supervisor would
// restart it for ever, and no command reaches a container in a crash loop. It says why it waits,
// and holds no lock meanwhile, so that `hamster recover` can run beside it. If the other members
// have a leader, they have all committed changes, and the node takes their metadata by itself.
// Control loop.
#pragma once

#include "node/service.h"
#include "node/waiting.h"

namespace hamster::node {

class BlockedMember {
  public:
    // The pointers outlive it.
    BlockedMember(const Process* process, const Options* options)
        : process_(process), options_(options), waiting_(process->control, options) {}

    // Called after a failed start, with all disks closed. Returns true when it is time to start
    // again or to stop. Returns false at once for a node alone, and for an error in the settings.
    runtime::Task<bool> wait(Error error);
    // From then on, an empty directory is a disk that is not mounted, and no new node.
    [[nodiscard]] bool has_seen_member() const { return has_seen_member_; }

  private:
    runtime::Task<Result<void>> pause(Error error);
    runtime::Task<Result<void>> take_metadata_of_others(Error error);

    const Process* process_;
    const Options* options_;
    Waiting waiting_;
    bool has_seen_member_ = false;
    int pauses_ = 0;
    bool has_rejoined_ = false;
};

}  // namespace hamster::node
