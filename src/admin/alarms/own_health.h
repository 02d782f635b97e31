// What a node tells the leader about itself. The leader puts it into the
// status, and decides by it where shards may go. Control loop; it never waits.
#pragma once

#include <string>
#include <vector>

#include "admin/backend.h"
#include "proto/cluster.pb.h"

namespace hamster::admin {

proto::Health own_health(const Backend& node);
// The same with its row, and with its disk also if it has only one.
proto::ClusterStatus::Member own_member(const Backend& node);
// What it can tell of the others while it has no leader.
std::vector<std::string> own_notes(const Backend& node);

}  // namespace hamster::admin
