// What the layout is to do with each disk, and the steps that concern single disks. A part of
// layout_policy.h; why: docs/adr/0079-slots-name-disks.md. Pure; any thread.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "cluster/layout/layout_policy.h"
#include "placement/layout.h"
#include "placement/vacate.h"

namespace hamster::cluster {

// Its flags are those of the disk and of its node together.
struct DiskRole : LayoutDisk {
    const LayoutNode* node = nullptr;
    bool has_places = false;
    const DiskRole* heir = nullptr;  // the active disk that replaces it

    // Its places go only to disks that can take them without harm.
    [[nodiscard]] bool awaits_rebuild() const { return is_dead && has_places && !leaving; }
    // A disk keeps its places until its heir can take them.
    [[nodiscard]] bool makes_way() const {
        return heir != nullptr && (!has_places || heir->ready || heir->has_places);
    }
};
using Roles = std::vector<const DiskRole*>;

std::vector<placement::Node> as_holders(const Roles& disks);

class DiskRoles {
  public:
    // `facts` outlive it.
    explicit DiskRoles(const LayoutFacts* facts);
    DiskRoles(const DiskRoles&) = delete;
    DiskRoles& operator=(const DiskRoles&) = delete;

    [[nodiscard]] const Roles& all() const { return all_; }  // by id
    [[nodiscard]] const std::set<DiskId>& placed() const { return placed_; }
    // Places of disks that are gone for good.
    [[nodiscard]] bool has_strangers() const { return !strangers_.empty(); }
    [[nodiscard]] bool has_places(const NodeId& node) const { return placed_nodes_.contains(node); }
    // No shard is to be fetched from it any more. Only of a disk that is on its way out.
    [[nodiscard]] bool is_empty(const DiskRole& disk) const;
    // The first that awaits_rebuild(); null: none.
    [[nodiscard]] const DiskRole* dead() const;

    [[nodiscard]] LayoutStep dismiss_replaced() const;
    [[nodiscard]] LayoutStep hand_places_over() const;
    // While there is a dead(): `holders` take what they can of it, and of all that are no holders.
    [[nodiscard]] LayoutStep rebuild(const Roles& holders) const;
    // For people. Empty: nothing is in the way.
    [[nodiscard]] std::string why_not_rebuilt(const DiskRole& disk, const Roles& holders) const;

  private:
    [[nodiscard]] placement::Vacated vacate(const DiskId& disk, const Roles& holders) const;

    const LayoutFacts* facts_;
    std::set<DiskId> placed_;
    std::set<DiskId> strangers_;
    std::set<NodeId> placed_nodes_;
    std::map<DiskId, DiskRole> roles_;
    Roles all_;
};

}  // namespace hamster::cluster
