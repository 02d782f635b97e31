// Holds "beyond repair" against the disks: no node says it of a blob
// that the running members could rebuild.
#pragma once

#include <map>

#include "base/ids.h"
#include "clusters/world.h"

namespace hamster::simulation {

class LostWatch {
  public:
    explicit LostWatch(SimCluster* cluster) : cluster_(cluster) {}

    // Called all the time.
    void tick();

  private:
    void examine(Member& sayer, const base::BlobId& blob);

    SimCluster* cluster_;
    runtime::Time look_at_{};
    runtime::Time excused_until_{};
    std::map<base::BlobId, runtime::Time> examine_at_;  // those that are called so
};

}  // namespace hamster::simulation
