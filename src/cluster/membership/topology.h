// Judges the shape of a cluster for the operator: whether nodes may be stopped, and what one
// failure would cost. Pure; any thread.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "cluster/membership/voter_policy.h"
#include "proto/cluster.pb.h"

namespace hamster::cluster {

// Members that are to be stopped at once.
struct Outage {
    std::set<NodeId> nodes;
    std::string name;  // for people: "n2", "zone a"
};
// The node, host or zone that the request names. kInvalid: not exactly one. kNotFound: there is no
// such one; the context lists the hosts or zones that there are.
Result<Outage> outage_of(const Facts& facts, const proto::CanStopRequest& request);

// Whether these nodes can be stopped for a while and the others still accept changes, with nothing
// else in the air. Another node that takes no new data counts like one that is down. kPrecondition:
// better not, and the context says why in one sentence. A node that is down already is judged like
// any other.
Result<void> can_stop(const Facts& facts, const Outage& outage);

// One sentence each, the gravest first; none when there is nothing to say.
std::vector<std::string> topology_notes(const Facts& facts);

}  // namespace hamster::cluster
