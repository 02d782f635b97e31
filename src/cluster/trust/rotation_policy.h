// Computes which nodes a rotation still waits for (docs/adr/0026). Pure.
#pragma once

#include <string>
#include <vector>

#include "proto/cluster.pb.h"

namespace hamster::cluster {

// The members that have not done their part in this step, as a leader sees them: "n3, which is
// down". Empty: it can go on.
std::vector<std::string> waits_for(const proto::Rotation& rotation,
                                   const proto::ClusterStatus& status);
// What people are told of it.
void add_rotation(const proto::Rotation& rotation, proto::ClusterStatus* status);

}  // namespace hamster::cluster
