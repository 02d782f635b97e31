// Finds hosts and zones that hold more shards of one object than the object can lose, which happens
// when several nodes share a failure domain. It serves `hamster status` and the check before a join
// (join_cost.h). The functions are pure, but scan the whole placement table, so do not call them on
// the control loop.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "placement/layout.h"
#include "placement/profile.h"

namespace hamster::cluster {

// &placement::Node::host or &placement::Node::zone.
using DomainField = std::string placement::Node::*;

// By host or zone: the most shards that it has of one object of this profile. Nodes that name none
// are counted together under "".
std::map<std::string, std::uint32_t> most_shards(const placement::Table& table,
                                                 std::span<const placement::Node> nodes,
                                                 DomainField field, placement::Profile profile);

// For `status`: a sentence if the loss of a host makes objects unreadable because it has several
// nodes, and one for zones. Nothing where all nodes are on one host, or in one zone: the notes on
// the voters say that. `stored`: the profiles of the objects that are there.
std::vector<std::string> crowding_notes(const placement::Table& table,
                                        std::span<const placement::Node> nodes,
                                        placement::Profile profile,
                                        std::span<const placement::Profile> stored);

}  // namespace hamster::cluster
