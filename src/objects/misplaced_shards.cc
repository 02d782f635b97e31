#include "objects/misplaced_shards.h"

#include "base/planted.h"

namespace hamster::objects {

std::vector<base::NodeId> nodes_to_search(const meta::View& view,
                                          const std::function<bool(const base::NodeId&)>& is_up) {
    const auto recoveries = view.recoveries();
    if (!recoveries || recoveries->all().empty() || base::planted(base::Bug::kShardsUnsought)) {
        return {};
    }
    std::vector<base::NodeId> nodes;
    for (const proto::Node& node : view.nodes().value_or(std::vector<proto::Node>{})) {
        const auto id = base::NodeId::from_bytes(node.node_id());
        if (id && is_up(*id)) nodes.push_back(*id);
    }
    return nodes;
}

}  // namespace hamster::objects
