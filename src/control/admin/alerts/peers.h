// What this node knows of the other members from the exchange about alerts, and what follows from
// it: which member sends to a destination (docs/adr/0137). Among those that have the destination, a
// member with a view of the cluster comes first, and then the one with the lowest id. The caller
// passes the time in; there is no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "base/ids.h"
#include "proto/cluster.pb.h"
#include "runtime/world.h"

namespace hamster::admin {

class AlertPeers {
  public:
    // Forgets all but these nodes, which must not include this one.
    void set_members(const std::vector<base::NodeId>& others);
    void record_state(base::NodeId node, proto::AlertState state);
    void record_silence(base::NodeId node, runtime::Time now);

    // Returns the best of the members that respond and come before this node, whose state is `own`.
    [[nodiscard]] std::optional<base::NodeId> better_sender(const proto::AlertState& own,
                                                            std::uint64_t destination) const;
    // Whether each member that may come before this node has been silent for some time.
    [[nodiscard]] bool may_send(const proto::AlertState& own, std::uint64_t destination,
                                runtime::Time now) const;
    // Whether a member that responds is in the middle of a retry to the destination.
    [[nodiscard]] bool is_any_retrying(std::uint64_t destination) const;
    // Returns the health reports of the members that respond, and have no view of the cluster.
    [[nodiscard]] std::map<base::NodeId, proto::Health> health_reports() const;

  private:
    struct Peer {
        std::optional<proto::AlertState> state;  // the latest, without its ledgers
        std::optional<runtime::Time> silent_since;
        std::vector<std::uint64_t> retrying = {};  // destinations, according to those ledgers
    };
    std::map<base::NodeId, Peer> peers_;
};

}  // namespace hamster::admin
