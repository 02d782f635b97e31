// Finds out which members do not reach each other (docs/adr/0062). Every node keeps its connections
// with every other one open, tries each port anew now and then, and tells the leader with its
// health. The leader puts the reports together. For can-stop the ports are tried at once. Control
// loop.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cluster/transport/links.h"
#include "cluster/transport/roster.h"
#include "jobs/runner.h"
#include "proto/cluster.pb.h"
#include "runtime/stop.h"
#include "runtime/sync.h"
#include "runtime/world.h"

namespace hamster::cluster {

// By member that answers the leader; nullopt: its release reports no links.
using LinkReports = std::map<NodeId, std::optional<proto::LinkReport>>;

// The links that are not known to stand. A member that nobody reaches is down, and has none. Pure.
std::vector<proto::MissingLink> missing_links(const LinkReports& reports);

class LinkWatch {
  public:
    // The pointers outlive it. Other nodes may ask from here on.
    LinkWatch(runtime::World* control, Links* links, const Roster* roster, NodeId self);

    void start(jobs::Group* group);
    runtime::Task<void> stop();
    // Whom this node reaches, as far as it has noticed. A port counts only if its trial began after
    // that `question`.
    [[nodiscard]] proto::LinkReport report(std::uint64_t question = 0) const;
    // Has each of them try the ports of the others now. Takes 5 s at most. A node that does not
    // answer has reached nobody; nullopt: its release cannot be asked.
    runtime::Task<LinkReports> try_between(std::set<NodeId> nodes);

    // On the leader. Takes the report out of a member's answer; null: it has not answered.
    void hear(const NodeId& node, proto::Health* health);
    // Notes since when links are missing. Each second.
    void note_missing();
    [[nodiscard]] std::vector<proto::MissingLink> missing() const;
    // This node does not lead.
    void forget();

  private:
    struct PortTrial {
        std::optional<std::string> error;  // empty: it was open; nullopt: not tried
        runtime::Time next_at{};
        runtime::Time begun_at{};
        std::uint64_t wanted_by = 0;  // the last question about it
        std::uint64_t answers = 0;    // the last question before the trial that `error` is of
        bool is_under_way = false;
    };
    jobs::Step look();
    void tick();
    void begin_if_due(NodeId node);
    runtime::Task<Result<std::string>> answer(std::string payload);
    runtime::Task<void> try_port(NodeId node);

    runtime::World* control_;
    Links* links_;
    const Roster* roster_;
    const NodeId self_;
    std::map<NodeId, PortTrial> ports_;
    std::uint64_t questions_ = 0;
    runtime::Semaphore dials_;
    LinkReports heard_;
    std::map<std::pair<std::string, std::string>, runtime::Time> missing_since_;  // by both ids
    runtime::Stop stop_;  // woken when a trial ends
    runtime::Gate gate_;
};

}  // namespace hamster::cluster
