// The admin operation on the disk of the node that is asked: the operator overrules its verdict.
#pragma once

#include <string>

#include "admin/call.h"
#include "admin/fields.h"

namespace hamster::admin {

struct AcceptedDisk {
    std::string node;          // its name
    std::string was_degraded;  // why; empty: it was not
    Fields fields() { return {{"node", &node}, {"was_degraded", &was_degraded}}; }
};
runtime::Task<Result<AcceptedDisk>> accept_disk(DiskCall* node, Nothing request);

}  // namespace hamster::admin
