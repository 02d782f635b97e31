// What the leader knows of the disks of the members, from their rows and from what they have said
// about themselves. Pure; any thread.
#pragma once

#include <cstdint>

#include "base/disk_id.h"
#include "cluster/membership/voter_policy.h"
#include "proto/cluster.pb.h"

namespace hamster::cluster {

// Without its gaps. A node that tells of no disks describes its only one with its own fields. A
// disk that it has not told of counts as OPENING.
proto::DiskHealth health_of_disk(const proto::Node& node, const proto::Health& health,
                                 const base::DiskId& disk);
bool is_in_use(const proto::DiskHealth& disk);
// No other disk of its node has a current copy of the log.
bool is_last_mirror(const proto::Health& health, const proto::DiskHealth& disk);
// The first of the node's disks that fail together with this one.
base::DiskId device_of(const proto::Node& node, const proto::Disk& disk);

// Fills in the facts about disks and mirrors.
void note_disks(const proto::Node& node, const proto::Health& health, NodeFacts* facts);
// Also of a node that lists none.
DiskFacts facts_of_disk(const NodeFacts& node, const base::DiskId& disk);

// So many devices may die, whichever they are, and every committed change is still on one.
struct MetadataMargin {
    std::uint32_t now = 0;
    std::uint32_t planned = 0;  // with all mirrors
};
MetadataMargin metadata_margin(const Facts& facts);

}  // namespace hamster::cluster
