// Finds out which members do not reach each other (docs/adr/0062). Every node keeps its connections
// with every other one open, tries each port anew now and then, and tells the leader with its
// health. The leader puts the reports together. Control loop.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cluster/transport/links.h"
#include "cluster/transport/roster.h"
#include "proto/cluster.pb.h"
#include "runtime/sync.h"
#include "runtime/world.h"

namespace hamster::cluster {

// By member that answers the leader; nullopt: its release reports no links.
using LinkReports = std::map<NodeId, std::optional<proto::LinkReport>>;

// The links that are not known to stand. A member that nobody reaches is down, and has none. Pure.
std::vector<proto::MissingLink> missing_links(const LinkReports& reports);

class LinkWatch {
  public:
    // The pointers outlive it.
    LinkWatch(runtime::World* control, Links* links, const Roster* roster, NodeId self)
        : control_(control), links_(links), roster_(roster), self_(self) {}

    // Begins what is due. Several times a second.
    void tick();
    runtime::Task<void> stop() { return gate_.close(); }
    // Whom this node reaches now.
    [[nodiscard]] proto::LinkReport report() const;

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
        bool is_under_way = false;
    };
    runtime::Task<void> try_port(NodeId node);

    runtime::World* control_;
    Links* links_;
    const Roster* roster_;
    const NodeId self_;
    std::map<NodeId, PortTrial> ports_;
    LinkReports heard_;
    std::map<std::pair<std::string, std::string>, runtime::Time> missing_since_;  // by both ids
    runtime::Gate gate_;
};

}  // namespace hamster::cluster
