// Who should vote: which single change of the Raft membership comes next. Pure; any thread. Why it
// is as it is: docs/adr/0012-membership-policy.md and 0042-several-nodes-on-one-host.md.
//
// The leader asks again after every change, and whenever a fact changes. Asked again and again
// under the same facts it comes to an end, and no step on the way takes the quorum away.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/disk_id.h"
#include "raft/core.h"

namespace hamster::cluster {

using base::NodeId;

// A disk of a member, as that has described it last.
struct DiskFacts {
    base::DiskId id;
    base::DiskId device;  // equal for disks that fail together
    bool is_in_use = true;
    bool is_opening = false;  // or not described yet
    bool is_full = false;
    bool may_lack_shards = false;  // these two as in NodeFacts
    bool may_hold_shards = true;
    bool is_last_mirror = false;
    bool is_read_only = false;  // it is not in use, but its shards can be read
};

// A member by the metadata, and what the leader sees of it.
struct NodeFacts {
    NodeId id;
    std::string name;  // for people
    std::string zone;  // empty: nobody said; such nodes count as one zone
    std::string host;  // empty: not known; counts as a host of its own
    bool reachable = false;
    bool caught_up = false;  // its log is close enough to the leader's to vote at once
    bool leaving = false;
    bool is_drained = false;  // leaving, and nothing lies on it any more
    bool is_heard = true;     // by the leader, a moment ago: it has not just died
    std::string refusal{};    // why it takes no new data; empty: it does
    bool is_awaited = false;  // it has not come back since a recovery
    // It has forgotten its log and its votes, and takes no part until it is let return.
    bool is_returning = false;
    bool is_degraded = false;  // its disk is dying
    bool has_told = true;      // this leader how it is; else its disk may be in any state
    // These two: as in cluster/layout/kept_shards.h.
    bool may_lack_shards = false;
    bool may_hold_shards = true;
    std::vector<DiskFacts> disks{};  // none: it has one, which the above describes
    bool has_new_disks = false;      // that its row does not list yet
    std::uint32_t copies = 1;        // of its metadata, on different devices
    std::uint32_t copies_wanted = 1;
};

// What messages call it.
inline std::string label(const NodeFacts& node) {
    return node.name.empty() ? node.id.hex() : node.name;
}

// Who is in `members` but not in `nodes` was removed from the cluster. The leader is taken to be
// reachable and caught up, whatever its facts say; removed nodes to be cut off.
struct Facts {
    raft::Members members;         // in force
    std::vector<NodeFacts> nodes;  // ids unique; at most meta::kMaxNodes
    NodeId leader;
    bool change_pending = false;  // a change of the membership is not committed yet
};

// To be proposed: differs from the members in force by one node.
struct Change {
    raft::Members next;
    std::string why;  // for the log
};
// First leadership goes to `to`, a voter; then that leader asks again.
struct HandOver {
    NodeId to;
    std::string why;
};
// The node is in no membership, so it may begin anew.
struct LetReturn {
    NodeId node;
};
using Step = std::variant<std::monostate, Change, HandOver, LetReturn>;

// How many of `nodes` members should vote, unless three are safer (spread.h).
std::size_t voters_wanted(std::size_t nodes);
Step next_step(const Facts& facts);
// The voter that had best lead instead of the leader. Null: none can.
const NodeFacts* heir_of(const Facts& facts);

}  // namespace hamster::cluster
