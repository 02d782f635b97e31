// What a node tells the leader about itself. The leader puts it into the
// status, and decides by it where shards may go. Control loop; it never waits.
#pragma once

#include "admin/backend.h"
#include "proto/cluster.pb.h"

namespace hamster::admin {

proto::Health own_health(const Backend& node);

}  // namespace hamster::admin
