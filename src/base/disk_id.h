// The id of a disk: what a slot of the layout names. Pure.
#pragma once

#include "base/ids.h"

namespace hamster::base {

struct DiskTag;
using DiskId = Id128<DiskTag>;  // random, never reused

// The disk with which a node began has the bytes of the node's id. So the layouts, rows and
// requests of releases with one disk for each node keep their meaning.
inline DiskId first_disk_of(const NodeId& node) { return DiskId{node.raw}; }
// For a disk that no row lists.
inline NodeId node_of_first(const DiskId& disk) { return NodeId{disk.raw}; }

}  // namespace hamster::base
