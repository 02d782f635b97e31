// Evaluates the cluster's Raft quorum and failure domains for the operator: whether a node, host or
// zone can be stopped (`hamster can-stop`), and warnings for `hamster status`, such as that most
// voters share one host. Whether objects stay readable is checked elsewhere (layout_controller.h).
// The functions are pure and may be called on any thread.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "cluster/voters/voter_policy.h"
#include "proto/cluster.pb.h"

namespace hamster::cluster {

// Members that are to be stopped at once.
struct Outage {
    std::set<NodeId> nodes;
    std::string name;  // for people: "n2", "zone a"
};
// Returns the members of the node, host or zone that the request names. Fails with kInvalid unless
// it names exactly one. Fails with kNotFound if that does not exist; the context then lists the
// hosts or zones.
Result<Outage> outage_of(const Facts& facts, const proto::CanStopRequest& request);

// Checks that the cluster still accepts writes while these nodes are stopped, and that no change of
// membership or leader is pending. Another node that accepts no new data counts as down. Fails with
// kPrecondition and a one-sentence reason. A node that is already down is checked like any other.
Result<void> can_stop(const Facts& facts, const Outage& outage);

// Returns the warnings, one sentence each, the most serious first.
std::vector<std::string> topology_notes(const Facts& facts);

}  // namespace hamster::cluster
