// Which directories a caller without a shell on this machine may make a disk. A disk gets the
// secrets of the cluster, so only those that somebody with a shell has set aside for Hamster:
//
// - the paths of the command line, and those at which the disks of this node were;
// - the mount point of a free device, or `hamster` in it, if only this node's user may write there.
//
// Control loop. Nothing is written.
#pragma once

#include <string>
#include <vector>

#include "admin/disk_control.h"
#include "admin/ops/disks/disks.h"

namespace hamster::admin {

// Those of them that are empty now, ordered by path.
runtime::Task<std::vector<FreePath>> find_free_paths(DiskControl* disks);

// `path` is a plain_path(). Another path is not looked at, so the refusal tells nothing about it.
runtime::Task<Result<void>> check_is_set_aside(DiskControl* disks, std::string path);

}  // namespace hamster::admin
