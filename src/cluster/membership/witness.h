// Recognizes a member that was set back in time, as by a snapshot of its machine, and keeps its
// messages from Raft until it has owned that. If it is this node: gives up its vote, and doubts its
// shards, until it has caught up. raft/standings.h judges; docs/adr/0060 says why. Control loop.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/cluster.h"
#include "cluster/membership/chain_keeper.h"
#include "jobs/runner.h"
#include "proto/cluster.pb.h"
#include "proto/raft.pb.h"
#include "raft/standings.h"
#include "runtime/stop.h"
#include "runtime/sync.h"

namespace hamster::cluster {

// Health.trouble of a node that does not vote for this reason.
inline constexpr std::string_view kSetBackTrouble = "it was set back in time, and catches up";

class Witness final : public RaftScreen {
  public:
    struct Shards {
        std::function<void()> doubt;     // any of them may be gone
        std::function<bool()> are_back;  // all were looked for since, and restored if they can be
    };

    // The pointers outlive it. `stored`: of load_witnessed().
    Witness(runtime::World* control, jobs::Runner* runner, Cluster* cluster, meta::Replica* replica,
            NodeId self, proto::Witnessed stored);

    // Right after Cluster::attach(), before any message can arrive.
    void start();
    void watch(Shards shards);
    // After Cluster::stop().
    runtime::Task<void> stop();

    // `set_back`, and `trouble` while this node does not vote.
    void fill_in(proto::Health* health) const;
    // For a node without a leader: the voters that cannot help to elect one.
    void add_notes(std::vector<std::string>* notes) const;

    // RaftScreen
    bool lets_out(const NodeId& to, proto::RaftMessage* message) override;
    bool lets_in(const NodeId& from, const proto::RaftMessage& message) override;
    [[nodiscard]] bool shuns(const NodeId& node) const override;
    [[nodiscard]] bool doubts(const NodeId& node) const override;

  private:
    [[nodiscard]] const raft::Core& core() const { return replica_->driver().core(); }
    [[nodiscard]] runtime::Time now() const { return control_->clock.now(); }
    void follow_floor();
    void follow_slowest();
    jobs::Step tell_all();
    void tell(const NodeId& to, bool wants_answer);
    jobs::Step keep_stored();
    runtime::Task<Result<void>> store();

    // witness_return.cc
    bool is_checked(const NodeId& peer, const proto::Standing& theirs);
    runtime::Task<void> check_history(NodeId peer, raft::LogIndex common, bool is_first);
    runtime::Task<Result<std::string>> answer_check(std::string payload);
    void suspect_self(const NodeId& witness, const proto::Standing& shown);
    runtime::Task<void> examine_self(NodeId witness, proto::Standing shown);
    runtime::Task<bool> has_parted_from(NodeId witness, proto::Standing shown);
    runtime::Task<Result<std::string>> answer_compare(NodeId from, std::string payload);
    runtime::Task<void> come_back(NodeId witness, proto::Standing shown);
    void review_return();
    [[nodiscard]] bool is_coming_back() const;

    runtime::World* control_;
    Cluster* cluster_;
    meta::Replica* replica_;
    const NodeId self_;
    proto::Witnessed file_;  // its members and its kept entry are those of the last store()
    raft::Standings standings_;
    Shards shards_;
    std::map<NodeId, runtime::Time> tell_at_;  // not before
    std::map<NodeId, runtime::Time> weak_at_;  // when its last weak vote came
    struct Check {
        std::uint64_t run = 0;
        bool is_under_way = false;  // the first one of this run; no message passes meanwhile
        // This node had committed so far when it met the run. 0: they have compared that entry.
        raft::LogIndex unproven{};
        bool is_proving = false;
    };
    std::map<NodeId, Check> checks_;
    // Witnesses that have other entries than this node, and when to compare again.
    std::map<NodeId, runtime::Time> parted_;
    bool is_examining_ = false;
    bool is_mute_ = false;              // it is from the past, and the core does not know yet
    bool is_stored_ = true;             // but for what follows
    std::uint64_t stored_changes_ = 0;  // of standings_
    runtime::Semaphore one_store_{1};
    std::uint64_t all_kept_ = 0;  // by what the members have told this node
    std::uint64_t leaders_all_kept_ = 0;
    ChainKeeper chains_;
    jobs::Group jobs_;
    runtime::Stop stop_;
    runtime::Gate gate_;
};

}  // namespace hamster::cluster
