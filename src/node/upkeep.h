// What a running node does so that its next start can mend damage. Control loop.
#pragma once

#include <functional>

#include "admin/backend.h"

namespace hamster::node {

// Keeps the copies of spares.h up to date, and calls `on_damaged_index` (node.h), which may be
// null.
void start_upkeep(admin::Backend* node, jobs::Group* group, std::function<void()> on_damaged_index);

}  // namespace hamster::node
