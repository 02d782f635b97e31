// Takes a node out of the cluster, for `hamster remove`. A node that still holds shards goes only
// if it answers nobody and the operator has agreed to the loss. Control loop.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "base/result.h"
#include "cluster/layout/layout_keeper.h"
#include "cluster/transport/roster.h"
#include "meta/replica/replica.h"
#include "proto/cluster.pb.h"
#include "runtime/world.h"

namespace hamster::cluster {

// The leader asks each node every second: what it knows after this time is newer than the request.
inline constexpr runtime::Micros kHeardAnew = std::chrono::milliseconds(1300);
inline constexpr int kLooksAtShards = 6;  // more than a round of repair, which ends what is passing

// What goes with a node that is lost for good.
struct NodeLoss {
    bool is_removed = false;
    std::uint32_t slots = 0;  // that are not complete elsewhere
    std::uint64_t blobs = 0;  // that lie nowhere else
    std::string needed{};     // of a drained node: why others may need the shards that it keeps
};

class Removal {
  public:
    // Whether a node answers this node or the leader right now.
    using AnswersSomebody = std::function<runtime::Task<Result<bool>>(NodeId)>;
    // What the leader knows of the members.
    using AskStatus = std::function<runtime::Task<Result<proto::ClusterStatus>>()>;

    // The pointers outlive it.
    Removal(runtime::World* control, meta::Replica* replica, const Roster* roster,
            LayoutKeeper* layout, NodeId self, AnswersSomebody answers_somebody, AskStatus status)
        : control_(control),
          replica_(replica),
          roster_(roster),
          layout_(layout),
          self_id_(self),
          answers_somebody_(std::move(answers_somebody)),
          status_(std::move(status)) {}

    // Takes a node out of the cluster for good. kPrecondition: it is not drained, others may need
    // the shards that it keeps, or its absence would take the quorum away. Waits until it votes no
    // more.
    runtime::Task<Result<void>> remove(NodeId node, meta::Group* through = nullptr);
    // The same with a node that never comes back and is drained as far as can be: what others have
    // too little of is lost with it. Only looks, unless `agreed` or nothing needs the node.
    // kPrecondition: it answers this node or the leader, or was not told to leave.
    runtime::Task<Result<NodeLoss>> remove_lost(NodeId node, bool agreed,
                                                meta::Group* through = nullptr);

    // This node has learned that it is no member any more.
    void note_own_removal() { is_removed_itself_ = true; }
    [[nodiscard]] bool is_removed_itself() const { return is_removed_itself_; }
    // Removals under way stop waiting.
    void stop() { stopping_ = true; }

  private:
    runtime::Task<Result<void>> set_leaving(NodeId node, bool leaving, meta::Group* through);
    runtime::Task<Result<void>> wait_until_it_votes_no_more(NodeId node);
    runtime::Task<Result<std::string>> why_still_needed(NodeId node);
    runtime::Task<Result<void>> remove_drained(NodeId node, bool is_given_up, meta::Group* through);
    runtime::Task<Result<void>> judge_removal(NodeId node, bool* was_leaving);
    runtime::Task<Result<void>> let_go(NodeId node, bool lost, meta::Group* through);

    runtime::World* control_;
    meta::Replica* replica_;
    const Roster* roster_;
    LayoutKeeper* layout_;
    const NodeId self_id_;
    const AnswersSomebody answers_somebody_;
    const AskStatus status_;
    bool is_removed_itself_ = false;
    bool stopping_ = false;
};

}  // namespace hamster::cluster
