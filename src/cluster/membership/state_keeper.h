// Compares the metadata of all nodes by the sums of their rows (meta/replica/state_sum.h). Once a
// second the leader asks every node for its sum after one entry. The majority of the voters counts
// as right, and a node that differs gets their rows. Control loop.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "cluster/membership/state_policy.h"
#include "cluster/transport/roster.h"
#include "meta/replica/replica.h"
#include "proto/cluster.pb.h"

namespace hamster::cluster {

class StateKeeper {
  public:
    // Pointers outlive this.
    StateKeeper(meta::Replica* replica, const Roster* roster)
        : replica_(replica), roster_(roster) {}

    // The leader is about to ask all nodes: judges what they answered the last time.
    void begin_round();
    void ask(proto::HealthRequest* request) const;
    void hear(NodeId node, const proto::Health& health);
    // This node does not lead any more.
    void forget();
    // What nobody but the operator can decide; empty: nothing.
    [[nodiscard]] std::string note() const;

    // Any node, asked by the leader.
    void answer(const proto::HealthRequest& request, proto::Health* health);

  private:
    void judge();
    [[nodiscard]] StateSum told_by(NodeId node, std::uint64_t sum, base::LogIndex copied) const;

    meta::Replica* replica_;
    const Roster* roster_;
    base::LogIndex compared_;  // the entry of this round; 0: there is none
    base::LogIndex next_;      // of the next one: by then the others have applied it as well
    std::map<NodeId, StateSum> told_;
    base::LogIndex agreed_;  // and what most have after it
    std::uint64_t agreed_sum_ = 0;
    std::vector<NodeId> open_;
};

}  // namespace hamster::cluster
