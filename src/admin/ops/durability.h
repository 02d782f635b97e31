// What survives how many more failures: as a part of the status, and as metrics. One "object" here
// is one blob: the body of a PUT or of a part. Copies that share it count once.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/fields.h"
#include "base/metrics.h"
#include "cluster/layout/durability_keeper.h"
#include "proto/cluster.pb.h"

namespace hamster::admin {

struct StoredAmount {
    std::uint64_t objects = 0;
    std::uint64_t bytes = 0;
    Fields fields() { return {{"objects", &objects}, {"bytes", &bytes}}; }
};

// Of disks, of nodes, of hosts or of zones.
struct DomainDurability {
    std::vector<StoredAmount> survives{};  // no more failure, one, two or more
    std::uint32_t planned = 0;             // what new objects survive while all nodes are up
    Fields fields() { return {{"survives", &survives}, {"planned", &planned}}; }
};

struct DurabilityCounts {
    StoredAmount unreadable{};  // in none of the domains
    DomainDurability nodes{};
    DomainDurability hosts{};
    DomainDurability zones{};
    bool worst_case = false;                  // shards that may be there were counted as absent
    std::optional<DomainDurability> disks{};  // with four amounts; absent: each node has one
    Fields fields() {
        return {{"unreadable", &unreadable}, {"nodes", &nodes},           {"hosts", &hosts},
                {"zones", &zones},           {"worst_case", &worst_case}, {"disks", &disks}};
    }
};

// One of the two.
struct DurabilityStatus {
    std::optional<std::string> unknown{};  // why there are no counts
    std::optional<DurabilityCounts> counts{};
    Fields fields() { return {{"unknown", &unknown}, flattened(&counts)}; }
};

// Nullopt: the leader is of a release that does not count.
std::optional<DurabilityStatus> durability_status(const proto::ClusterStatus& status);

// The keeper outlives every reading of the metrics.
void export_durability(const cluster::DurabilityKeeper* keeper, base::Metrics* metrics);

}  // namespace hamster::admin
