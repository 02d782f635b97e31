// The identifier of a disk, which is a directory that a node stores shards in. The layout, which is
// the table that says where shards are stored, refers to disks by these ids. The id of a node's
// first disk equals the id of the node, and the functions here convert between the two.
#pragma once

#include "base/ids.h"

namespace hamster::base {

struct DiskTag;
using DiskId = Id128<DiskTag>;  // random, never reused

// Returns the id of the disk with which the node was created. It has the same bytes as the node's
// id, so that layouts, rows and requests from releases with one disk per node keep their meaning.
inline DiskId first_disk_of(const NodeId& node) { return DiskId{node.raw}; }
// The inverse, for a disk that no metadata row lists.
inline NodeId node_of_first(const DiskId& disk) { return NodeId{disk.raw}; }

}  // namespace hamster::base
