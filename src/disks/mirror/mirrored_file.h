// A file on several disks: a change goes to all, and a read to the first that answers. Control
// loop.
#pragma once

#include "disks/mirror/fan_out.h"

namespace hamster::disks {

std::unique_ptr<runtime::File> mirrored_file(FanOut* fan, std::shared_ptr<OpenCopies> open);

}  // namespace hamster::disks
