// Decides whether all members have the same master key. It compares what each member reports about
// the source of its key, never the keys. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "cluster/host.h"

namespace hamster::admin {

// How the members that are heard differ, for people; empty: they do not. A member that has the key
// of another one as its old key is in the middle of a change, which is no difference.
// `foreign`: samples that the comparing node cannot open, though its wrapper has the same name.
std::string key_difference(const std::vector<cluster::NodeKeys>& nodes,
                           const std::set<std::string>& foreign);

}  // namespace hamster::admin
