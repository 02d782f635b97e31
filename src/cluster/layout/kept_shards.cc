#include "cluster/layout/kept_shards.h"

#include <cstdint>
#include <string_view>

#include "base/partitions.h"

namespace hamster::cluster {

namespace {

// Follows the name of the node. Empty: it has all its shards.
std::string_view lack_of_shards(const proto::Health& health) {
    const proto::Repair& repair = health.repair();
    if (repair.beyond_repair() > 0) return "has shards beyond repair";
    if (repair.missing().blobs() + repair.damaged().blobs() > 0) return "is restoring shards";
    const bool is_known = health.has_repair() && repair.unchecked_percent() == 0;
    return is_known ? "" : "has not looked for all its shards yet";
}

}  // namespace

bool may_lack_shards(const proto::Health& health) { return !lack_of_shards(health).empty(); }

bool may_hold_shards(const proto::Health& health) {
    return !health.repair().has_held() || health.repair().held().blobs() > 0;
}

std::string why_needed(const proto::ClusterStatus& status,
                       const proto::ClusterStatus::Member& member) {
    const bool is_drained = member.slots() == 0 && member.slots_owed() == 0 && member.blobs() == 0;
    if (!is_drained || !may_hold_shards(member.health())) return {};
    if (status.layout().layout().version() == 0) return {};  // no shard has ever moved
    std::uint64_t slots = 0;
    for (const proto::ClusterStatus::Member& other : status.members()) {
        if (other.slots() == 0) continue;
        slots += other.slots();
        const std::string_view lack =
            other.is_reachable() ? lack_of_shards(other.health()) : "is down";
        if (!lack.empty()) return other.node().name() + " " + std::string(lack);
    }
    if (slots < std::uint64_t{status.layout().layout().width()} * base::partitions()) {
        return "the slots of a lost node have no new node yet";
    }
    return status.layout().slots_moving() > 0 ? "shards are being moved" : "";
}

}  // namespace hamster::cluster
