// The jobs that keep a cluster in shape. Every node tells the metadata what has changed about
// itself; the leader asks every node how it is, each second, and brings the voters to what
// voter_policy.h wants, one change at a time. Control loop.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/result.h"
#include "cluster/host.h"
#include "cluster/layout/disk_verbs.h"
#include "cluster/layout/durability_keeper.h"
#include "cluster/layout/layout_keeper.h"
#include "cluster/membership/level_keeper.h"
#include "cluster/membership/mixup_keeper.h"
#include "cluster/membership/removal.h"
#include "cluster/membership/state_keeper.h"
#include "cluster/membership/topology.h"
#include "cluster/membership/voter_policy.h"
#include "cluster/transport/link_watch.h"
#include "cluster/transport/links.h"
#include "cluster/transport/roster.h"
#include "jobs/runner.h"
#include "meta/replica/replica.h"
#include "proto/cluster.pb.h"
#include "runtime/sync.h"
#include "runtime/world.h"

namespace hamster::cluster {

class Keeper {
  public:
    // `self`: what this node says about itself; its row follows. Pointers outlive the keeper.
    Keeper(runtime::World* control, meta::Replica* replica, Links* links, const Roster* roster,
           Homecoming* homecoming, proto::Node self, Host host);
    // Called once, when this node learns that it was removed.
    void on_removed(std::function<void()> call) { on_removed_ = std::move(call); }
    void note_removed(const std::string& why);
    void start(jobs::Group* group);
    // After that group has stopped.
    runtime::Task<void> stop();

    // Asks the leader, whoever that is. kUnavailable when there is none. `live_from` counts only if
    // this node leads.
    runtime::Task<Result<proto::ClusterStatus>> status(LiveFrom live_from = LiveFrom::kRows);
    // kNotFound: no member is on this host, or in this zone.
    runtime::Task<Result<proto::CanStopReply>> can_stop(proto::CanStopRequest request);
    // Hands leadership to a voter, zero: to one that is fit; answers once another one leads.
    runtime::Task<Result<NodeId>> transfer(NodeId to);
    // See Removal.
    runtime::Task<Result<void>> remove(NodeId node, meta::Group* through = nullptr) {
        return removal_.remove(node, through);
    }
    runtime::Task<Result<NodeLoss>> remove_lost(NodeId node, bool agreed,
                                                meta::Group* through = nullptr) {
        return removal_.remove_lost(node, agreed, through);
    }
    // Mistakes in how members are run, as far as this node has heard of them.
    [[nodiscard]] std::vector<std::string> mixups() const;
    // The members as this node sees them; of use where the leader is.
    [[nodiscard]] proto::ClusterStatus members_here() const;
    // What people ask of the layout.
    [[nodiscard]] LayoutKeeper& layout() { return layout_; }
    [[nodiscard]] DiskVerbs& disks() { return disks_; }
    [[nodiscard]] DurabilityKeeper& durability() { return durability_; }

  private:
    struct Seen {
        std::optional<runtime::Time> answered;  // when it last did
        bool answers = false;                   // the last time it was asked
        bool is_asked = false;
        proto::Health health;
    };

    jobs::Step tell();
    jobs::Step keep_members(jobs::Job* job);
    void ask_all();
    enum class Whom : std::uint8_t { kAll, kUnsettled };
    runtime::Task<void> ask_now(Whom whom);
    runtime::Task<void> ask_one(NodeId node);
    runtime::Task<bool> ask_health(NodeId node);
    runtime::Task<Result<std::string>> answer_health(NodeId from, std::string payload);
    void note_sighting(NodeId node, const std::string& address, Sightings::Source source);
    void compare_keys();
    jobs::Step keep_voters(jobs::Job* job);
    jobs::Step keep_level(jobs::Job* job);
    [[nodiscard]] proto::Health health() const;

    // keeper_return.cc
    [[nodiscard]] bool is_returning(NodeId node) const;
    runtime::Task<void> let_return(NodeId node);
    runtime::Task<Result<std::string>> answer_return(std::string payload);
    runtime::Task<void> readmit(NodeId from, proto::Node node);

    void note_refusal(NodeId node);
    runtime::Task<void> call_on_removed();
    [[nodiscard]] bool leads() const;
    [[nodiscard]] Facts facts() const;
    [[nodiscard]] bool is_reachable(NodeId node) const;
    runtime::Task<Result<void>> judge_stop(Outage outage);
    runtime::Task<Result<bool>> answers_somebody(NodeId node);
    runtime::Task<Result<proto::ClusterStatus>> status_here(LiveFrom live_from);
    runtime::Task<Result<std::string>> answer_status();
    runtime::Task<Result<std::string>> answer_can_stop(std::string payload);
    runtime::Task<Result<std::string>> answer_transfer(std::string payload);
    runtime::Task<Result<std::string>> ask_leader(rpc::Method method, std::string payload);

    runtime::World* control_;
    meta::Replica* replica_;
    Links* links_;
    const Roster* roster_;
    Homecoming* homecoming_;
    const proto::Node self_;
    const NodeId self_id_;
    const Host host_;
    bool has_told_of_old_address_ = false;
    bool holds_level_ = true;  // until it has looked
    std::function<void()> on_removed_;
    std::map<NodeId, Seen> seen_;
    LayoutKeeper layout_;
    DurabilityKeeper durability_;
    Removal removal_;
    DiskVerbs disks_{control_, replica_, &layout_, [this] { return status(LiveFrom::kCensus); }};
    LevelKeeper level_;
    StateKeeper states_;
    MixupKeeper mixups_;
    LinkWatch link_watch_{control_, links_, roster_, self_id_};
    std::string key_difference_;  // as the leader has found it
    runtime::Time ask_at_{};
    runtime::Gate gate_;
};

}  // namespace hamster::cluster
