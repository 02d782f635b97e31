// Receives the rows of another replica into a new store, and puts that store in place of the one in
// use. A crash leaves either the old store or the new one in use. Control loop.
#pragma once

#include <memory>
#include <string>

#include "meta/replica/applier.h"
#include "meta/replica/snapshot.h"

namespace hamster::meta {

class SnapshotReceiver {
  public:
    // All that depends on the rows, and so has to hear of new ones.
    struct Parts {
        StoreState* state;
        ActiveStore* store;
        ReplicaClock* clock;
        SnapshotSender* sender;
        DamageHandler* damage;
        SumAudit* sums;
        Flusher* flusher;
        Applier* applier;
        Checkpointer* checkpointer;
    };
    SnapshotReceiver(ReplicaContext* context, Parts parts) : context_(context), parts_(parts) {}

    // Answers with the bytes of a SnapshotReply. After the last part it calls Driver::install().
    runtime::Task<Result<std::string>> receive_part(proto::SnapshotPart part);
    // As raft::StateMachine's: the driver calls it when nothing else is under way.
    runtime::Task<Result<void>> install();
    // Removes the stores that are neither in use nor being received.
    runtime::Task<void> tidy_stores();

  private:
    runtime::Task<Result<bool>> prepare_incoming(const proto::SnapshotPart* part);
    runtime::Task<Result<void>> finish_incoming();
    runtime::Task<void> drop_incoming();

    ReplicaContext* context_;
    Parts parts_;
    std::unique_ptr<IncomingSnapshot> incoming_;
    bool receiving_ = false;
};

}  // namespace hamster::meta
