// Asks the other members for their state before a recovery. The node that asks is not running.
// Control loop.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "cluster/membership/epoch.h"
#include "cluster/trust/trust.h"

namespace hamster::cluster {

struct Surveyed {
    base::NodeId id;
    proto::Node node;
    std::optional<proto::Health> health;  // nullopt: it does not answer in this epoch
    bool has_gone_on = false;             // it has been through a recovery that this node has not

    [[nodiscard]] bool knows_leader() const {
        return has_gone_on || (health && health->has_leader());
    }
};

// All of `nodes` but this one, at once, within some seconds.
runtime::Task<std::vector<Surveyed>> survey(runtime::World* control, base::NodeId self,
                                            Credentials credentials, proto::Epoch epoch,
                                            std::map<base::NodeId, proto::Node> nodes);

}  // namespace hamster::cluster
