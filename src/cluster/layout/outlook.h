// What a cluster will survive once it has settled. Pure; as slow as placement::compute(), so not
// for a control loop.
//
// Invariant: it has no rules of its own. It runs the policies of the layout and of the voters to
// their end, as if every member were up and every shard moved at once.
#pragma once

#include <vector>

#include "cluster/layout/layout_policy.h"
#include "placement/tolerance.h"

namespace hamster::cluster {

struct Outlook {
    LayoutFacts layout;                       // nothing is left to do; no node is leaving
    std::vector<Profile> stored = {};         // of the objects with parity that are there
    std::vector<placement::Node> nodes = {};  // all disks
    std::vector<placement::Node> voters = {};

    [[nodiscard]] placement::Tolerance of_objects(Profile profile) const;
    // So many may be lost, and most voters are left.
    [[nodiscard]] placement::Tolerance of_voters() const;
};

// `stored`: the profiles of the objects that are there now.
Outlook settle(LayoutFacts layout, std::vector<Profile> stored);

}  // namespace hamster::cluster
