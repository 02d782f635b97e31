// Gets from the voters the chains of old entries (raft/chains.h) that this node needs and lacks:
// after it has taken a snapshot, or has lost a file. Control loop.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "cluster/transport/links.h"
#include "jobs/runner.h"
#include "meta/replica/replica.h"

namespace hamster::cluster {

inline constexpr rpc::Method kChains{50};  // ChainsRequest -> ChainRun

class ChainKeeper {
  public:
    // The pointers outlive it.
    ChainKeeper(Links* links, meta::Replica* replica, NodeId self)
        : links_(links), replica_(replica), self_(self) {}

    void start(jobs::Group* jobs);
    // Of a committed entry. 0: no voter that answers has it. kUnavailable: they are being asked.
    runtime::Task<Result<std::uint64_t>> chain_at(raft::LogIndex index);

  private:
    [[nodiscard]] raft::Chains* chains() const { return replica_->driver().log().chains(); }
    jobs::Step fetch(jobs::Job* job);
    runtime::Task<Result<std::string>> answer(std::string payload);

    Links* links_;
    meta::Replica* replica_;
    const NodeId self_;
    std::shared_ptr<jobs::Job> job_;
    std::uint64_t open_gap_ = 0;  // the end of the gap that the last step could not make smaller
    int silent_rounds_ = 0;
};

}  // namespace hamster::cluster
