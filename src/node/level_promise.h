// Before a cluster rises to a level, the leader asks each node for a promise. A node promises by
// writing the level into its format file: from then on, releases that do not know the level refuse
// the data directory. It promises nothing while its operator holds the level. Control loop.
#pragma once

#include <cstdint>

#include "base/result.h"
#include "node/data_dir.h"
#include "proto/cluster.pb.h"
#include "runtime/world.h"

namespace hamster::node {

class LevelPromise {
  public:
    // The pointers outlive it. `known`: the highest level of this release.
    LevelPromise(runtime::Disk* disk, Identity* identity, std::uint32_t known)
        : disk_(disk), identity_(identity), known_(known) {}

    // Durable when it returns, and noted in the identity. kPrecondition: the node refuses.
    runtime::Task<Result<void>> promise(proto::PromiseRequest asked);
    // By `hamster hold-level`.
    runtime::Task<bool> is_held();

  private:
    runtime::Task<Result<void>> write(std::uint32_t level);

    runtime::Disk* disk_;
    Identity* identity_;
    const std::uint32_t known_;
    bool is_promising_ = false;
};

}  // namespace hamster::node
