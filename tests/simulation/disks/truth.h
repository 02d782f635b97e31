// Reads the bytes on the disks of --disks, and holds the metadata and the status against them.
#pragma once

#include <cstddef>
#include <string>

#include "admin/ops/status.h"
#include "disks/rack.h"

namespace hamster::simulation::racks {

// Empty: every blob has its full width, and each shard is durable on the disk of its slot.
std::string lack_of_shards(Rack& rack);

// By the rows: the layout, and the least `m` of the layout and the blobs.
proto::Layout layout_of(Rack& rack);
std::size_t least_parity(Rack& rack);

// What the status says that is not so (I23); empty: nothing. No client may be writing.
std::string untruth_in(Rack& rack, const admin::Status& status);
// Whether it says that all objects and the metadata survive the death of one more disk.
bool promises_another_disk(const admin::Status& status);

}  // namespace hamster::simulation::racks
