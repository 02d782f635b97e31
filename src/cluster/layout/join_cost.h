// What a cluster would survive less with one more node, in words for the operator. Why it is as it
// is: docs/adr/0042-several-nodes-on-one-host.md. Any thread.
//
// Invariant: every way around that the words name was tried on the outlook, and keeps what they say
// it keeps.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "base/result.h"
#include "cluster/layout/layout_policy.h"
#include "meta/view/view.h"

namespace hamster::cluster {

struct JoinCost {
    std::string losses;     // lines: now, then and why. Empty: it survives all that it did
    std::string advice;     // lines: what avoids it. May be empty
    bool must_ask = false;  // there are losses, and the cluster has three nodes or more
};

// Whether there is time for the advice that takes longest. Empty: no advice at all is wanted.
using HasTime = std::function<bool()>;

// False: the join costs nothing, because the nodes have one disk each and share one host or none,
// and so for zones. Quick.
bool may_cost(std::span<const proto::Node> members, const proto::Node& newcomer);

// `newcomer`: its id is not zero and no member's. `stored`: the profiles of the objects that are
// there. Pure. Computes several tables, and more for advice: not for a control loop.
JoinCost join_cost(LayoutFacts layout, std::vector<Profile> stored, const LayoutNode& newcomer,
                   const HasTime& has_time);
// The same from the rows. kCorrupt.
Result<JoinCost> join_cost(const meta::View& view, const proto::Node& newcomer,
                           const HasTime& has_time);

}  // namespace hamster::cluster
