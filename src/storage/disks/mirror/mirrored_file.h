// The runtime::File that MirroredDisk::open() returns for a file with copies on several disks. A
// write goes to all copies through `FanOut`, and a read is served by the first mirror (a disk with
// a current copy) that can read it. `fan` must outlive the file, which must be used on the control
// loop.
#pragma once

#include "disks/mirror/fan_out.h"

namespace hamster::disks {

std::unique_ptr<runtime::File> mirrored_file(FanOut* fan, std::shared_ptr<OpenCopies> open);

}  // namespace hamster::disks
