// The file in which a node keeps how far it has seen the others come (witness.h). Whatever it says
// was true once, so it may be late or missing. Format: docs/formats/data-directory.md.
#pragma once

#include <string_view>

#include "base/result.h"
#include "proto/cluster.pb.h"
#include "proto/raft.pb.h"
#include "runtime/world.h"

namespace hamster::cluster {

inline constexpr std::string_view kWitnessFile = "cluster.witness";

// Of a node in this epoch that has seen nothing.
proto::Witnessed nothing_witnessed(const proto::Epoch& epoch);
// The same if the file cannot be read, or is from before a recovery or a return of this node.
runtime::Task<proto::Witnessed> load_witnessed(runtime::Disk* disk, proto::Epoch epoch);
// Durable when it returns.
runtime::Task<Result<void>> store_witnessed(runtime::Disk* disk, proto::Witnessed witnessed);

}  // namespace hamster::cluster
