// Computes which members a rotation of the cluster secret (the key that all members share) or the
// CA still waits for (docs/adr/0026). The leader (`RotationController`) begins the next step only
// when there are none, and `hamster status` shows them. The functions are pure and use the members'
// health reports.
#pragma once

#include <string>
#include <vector>

#include "proto/cluster.pb.h"

namespace hamster::cluster {

// Describes the members that have not done their part in this step, as in "n3, which is down". If
// the result is empty, the rotation can go on.
std::vector<std::string> waits_for(const proto::Rotation& rotation,
                                   const proto::ClusterStatus& status);
// Adds the progress of the rotation to `status`, with a note if it waits for a node that is down.
void add_rotation(const proto::Rotation& rotation, proto::ClusterStatus* status);

}  // namespace hamster::cluster
