// What a node's options give to seal and open its secret files (cluster/trust/sealed_file.h).
#pragma once

#include <cstdint>

#include "cluster/trust/trust.h"
#include "node/node.h"

namespace hamster::node {

cluster::Unsealer unsealer_of(runtime::World* control, const Options& options);
// Of PBKDF2, for node.key. Whoever has the disk can guess offline, so it is as slow as a start
// allows.
std::uint32_t root_rounds_of(const Options& options);
// For the files of a new data directory, until the node follows the cluster's own master key.
runtime::Task<Result<cluster::KeySealing>> first_sealing(runtime::World* control,
                                                         crypto::KeySource* keys,
                                                         const Options* options);

}  // namespace hamster::node
