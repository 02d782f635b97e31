// Takes a command to the leader's log and returns its answer. The leader stamps and appends it; any
// other node forwards it. Every attempt has the same request id, so the command happens at most
// once. An answer comes only after the entry is committed and applied. Control loop; propose() on
// any loop.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "base/metrics.h"
#include "meta/replica/applier.h"
#include "meta/replica/proposal.h"

namespace hamster::meta {

class Proposer {
  public:
    struct Parts {
        const StoreState* state;
        ReplicaClock* clock;
        Checkpointer* checkpointer;
        Applier* applier;
    };
    Proposer(ReplicaContext* context, Parts parts, base::Metrics* metrics);

    // As Group's.
    runtime::Task<Result<proto::Answer>> propose(proto::Command command);
    // A command that another node has forwarded; answers with the bytes of an Answer. The caller
    // holds the gate.
    runtime::Task<Result<std::string>> serve(std::string payload);
    // To be called when the driver may know another leader.
    void note_leader();

  private:
    // A proposal that another node has; waits for the answer, or for another leader.
    struct Forwarded {
        base::NodeId leader;
        std::optional<Result<std::string>> reply;
        runtime::Event done;
    };

    runtime::Task<Result<proto::Answer>> propose_counted(Proposal proposal);
    runtime::Task<Result<proto::Answer>> propose_until_known(Proposal* proposal);
    runtime::Task<Result<proto::Answer>> attempt(const Proposal* proposal);
    runtime::Task<Result<proto::Answer>> propose_as_leader(const Proposal* proposal);
    runtime::Task<Result<proto::Answer>> propose_elsewhere(base::NodeId leader, std::string bytes);
    runtime::Task<void> forward(std::shared_ptr<Forwarded> forwarded, std::string bytes);
    // Why this node takes no command at all.
    [[nodiscard]] std::optional<Error> obstacle() const;
    // Why not all members could apply this one.
    [[nodiscard]] std::optional<Error> obstacle_in(const Proposal& proposal) const;

    ReplicaContext* context_;
    Parts parts_;
    base::Histogram& commit_seconds_;
    base::Gauge& queue_;
    runtime::Semaphore slots_;
    // By age: they are woken in this order.
    std::map<std::uint64_t, std::shared_ptr<Forwarded>> forwarded_;
    std::uint64_t next_forwarded_ = 0;
    base::NodeId led_by_;
};

}  // namespace hamster::meta
