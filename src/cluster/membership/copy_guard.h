// Keeps a copy of a data directory from acting as the original: docs/adr/0069. Control loop.
//
//   kOriginal   the outlet is open
//   kCopied     it is shut, until the node meets an original member or the operator confirms a move
//   kIsolated   it is shut, and no original talks to the node, until the operator confirms a move
//
// An original gets a new disk.birth at each start and stop. So a restore over the existing files
// changes that file too, and leaves one that describes an earlier inode.
#pragma once

#include <cstdint>
#include <string>

#include "cluster/trust/sealed_file.h"
#include "cluster/trust/trust.h"
#include "jobs/outlet.h"
#include "rpc/hello.h"
#include "runtime/sync.h"
#include "runtime/world.h"

namespace hamster::cluster {

class CopyGuard {
  public:
    struct Start {
        base::NodeId self;
        bool is_isolated = false;         // -isolated
        std::string former_address = {};  // where other members know it; empty: there are none
        std::string address = {};         // where it is told to be now; empty: there
        bool is_recovered = false;        // this start completes a `hamster recover`
        Unsealer unsealer = {};
    };

    explicit CopyGuard(runtime::World* control,
                       rpc::Provenance provenance = rpc::Provenance::kCopied)
        : control_(control), provenance_(provenance) {}

    // Before the node opens its port, or talks to a member.
    runtime::Task<Result<void>> examine(Start start);
    // A member has greeted.
    void meet(rpc::Provenance theirs);
    [[nodiscard]] Result<void> may_confirm() const;
    runtime::Task<Result<void>> confirm_move();
    // After the last change of this run, so that a snapshot from its time counts as a copy too.
    runtime::Task<void> note_stop();
    // A chore, until the files say that they are the original.
    [[nodiscard]] jobs::Spec chore();

    [[nodiscard]] rpc::Provenance provenance() const { return provenance_; }
    // For Command.copy. 0: this is the original.
    [[nodiscard]] std::uint64_t mark() const { return outlet_.is_open() ? 0 : mark_; }
    [[nodiscard]] const jobs::Outlet* outlet() const { return &outlet_; }

  private:
    runtime::Task<bool> must_keep_apart(Start start, std::string original_address);
    void become_original();
    runtime::Task<Result<void>> note_original();
    jobs::Step step();

    runtime::World* control_;
    rpc::Provenance provenance_;
    std::uint64_t mark_ = 0;
    bool has_flag_ = false;
    bool is_noted_ = false;
    runtime::Semaphore turn_{1};  // to write
    jobs::Outlet outlet_;
};

}  // namespace hamster::cluster
