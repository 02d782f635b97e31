#include "cluster/layout/kept_shards.h"

#include <fmt/format.h>

#include <cstdint>
#include <string_view>

#include "base/partitions.h"

namespace hamster::cluster {

namespace {

constexpr std::string_view kRestoresShards = "is restoring shards";

// Follows the name of the node. Empty: it has all its shards.
std::string_view lack_of_shards(const proto::Health& health) {
    const proto::Repair& repair = health.repair();
    if (repair.beyond_repair() > 0) return "has shards beyond repair";
    if (repair.missing().blobs() + repair.damaged().blobs() > 0) return kRestoresShards;
    // In these cases the counts are those of a walk before the mishap.
    const proto::SetBack::State past = health.set_back().state();
    if (past == proto::SetBack::LACKS_ENTRIES || past == proto::SetBack::LACKS_SHARDS) {
        return "was set back in time";
    }
    if (!health.refusal().empty() && !health.refusal().ends_with("full")) {
        return "has a disk that fails or hangs";
    }
    if (health.wants_state() || !health.concerns().metadata_damage().empty()) {
        return "has damaged metadata";
    }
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
        // Each may wait for the other: repair gives nothing up while a member is silent.
        if (lack == kRestoresShards && !member.is_reachable()) {
            return fmt::format(
                "{0} {1}. If that does not end, start {2}. Only if it is gone for good: `hamster "
                "remove {2} -lost`",
                other.node().name(), lack, member.node().name());
        }
        if (!lack.empty()) return other.node().name() + " " + std::string(lack);
    }
    if (slots < std::uint64_t{status.layout().layout().width()} * base::partitions()) {
        return "the slots of a lost node have no new node yet";
    }
    return status.layout().slots_moving() > 0 ? "shards are being moved" : "";
}

}  // namespace hamster::cluster
