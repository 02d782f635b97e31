// Compression in a cluster: the operator switches it while faults last, and afterwards one object
// goes through all that stores its bytes anew.
#pragma once

#include <array>

#include "clusters/recovery.h"

namespace hamster::simulation {

// Until the clients are to stop.
Task<void> keep_switching_compression(ClientStage* stage);

// The cluster is settled and takes bodies. `gate`: of the clients.
void try_compressed_object(ClientStage* stage, runtime::Gate* gate, const Waiting& waiting);

inline constexpr std::array kCompressionPoints = {"compression.stored",
                                                  "compression.several-frames",
                                                  "compression.encrypted",
                                                  "compression.stored-anew",
                                                  "compression.repaired",
                                                  "compression.restored",
                                                  "compression.encrypted-later.kept",
                                                  "compression.encrypted-later.unpacked",
                                                  "compression.put-back",
                                                  "compression.put-back.encrypted",
                                                  "compression.put-back.interrupted",
                                                  "compression.put-back.wrong-file"};

}  // namespace hamster::simulation
