// Measures how evenly a set of nodes is spread over failure domains: zones first, then hosts. The
// voter policy (voter_policy.h) uses it to choose voters so that the loss of one zone or host takes
// as few votes as possible. The functions are pure.
#pragma once

#include <compare>
#include <cstdint>
#include <vector>

#include "cluster/voters/voter_policy.h"

namespace hamster::cluster {

// Smaller is better: the sum over zones of (nodes in it) squared, then the same over hosts. For a
// given number of nodes it is smallest where the counts are as equal as they can be.
struct Spread {
    std::uint64_t zones = 0;
    std::uint64_t hosts = 0;
    auto operator<=>(const Spread&) const = default;
};
using NodeList = std::vector<const NodeFacts*>;
Spread spread_of(const NodeList& nodes);

// Whether three voters among these nodes keep a quorum after losing any one host, or zone, while
// five (or four, if there are no more) do not. An example is three hosts of which two have one
// node.
bool are_three_safer(const NodeList& nodes);

}  // namespace hamster::cluster
