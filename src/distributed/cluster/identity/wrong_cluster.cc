#include "cluster/identity/wrong_cluster.h"

#include <fmt/format.h>

#include "cluster/identity/labels.h"
#include "cluster/trust/root_keys.h"

namespace hamster::cluster {

void WrongCluster::record_report(const rpc::Hello& hello, runtime::Time now) {
    if (!mark_ || !hello.sought) return;
    if (!is_same_mark(hello.sought->mark, mark_(hello.cluster, hello.sought->node))) return;
    const auto name = parse_node_name(hello.sought->name);
    name_ = name ? *name : hello.sought->node.hex();
    last_seen_at_ = now;
}

std::string WrongCluster::sought(runtime::Time now) const {
    constexpr runtime::Micros kDialsAgainWithin = std::chrono::seconds(10);
    return now - last_seen_at_ > kDialsAgainWithin ? std::string() : name_;
}

std::string WrongCluster::notice(runtime::Time now) const {
    if (now - last_seen_at_ > kHolds) return {};
    return fmt::format(
        "another cluster looks for its node {0} at this address. If the data directory of {0} was "
        "not mounted when `hamster init` ran here: stop this node, mount the directory, and start "
        "{0} again. If the directory is lost: join the other cluster with an empty one and "
        "-node NEWNAME -replaces {0}. If the new cluster is to stay here: remove {0} from the "
        "other one",
        name_);
}

}  // namespace hamster::cluster
