// Decides whether all members of the cluster have the same master key; the leader uses it through
// key_alarms.h. It compares what each member reports about its key wrapper (the file, program or
// key service that protects the keys), never the keys themselves. No I/O.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "cluster/host.h"

namespace hamster::admin {

// Returns a text that says how the members that have reported differ, or "" if they agree. A member
// that has another member's key as its old key is in the middle of a rotation, which is no
// difference. `foreign` holds the samples (wrapped test keys) that this node cannot unwrap although
// its wrapper has the same name.
std::string key_difference(const std::vector<cluster::NodeKeys>& nodes,
                           const std::set<std::string>& foreign);

}  // namespace hamster::admin
