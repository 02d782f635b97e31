// Drains and removes single disks of any member, for `hamster disk`. A disk that may hold the last
// shards of an object goes only if it is out of use and the operator has agreed to the loss.
// Control loop.
#pragma once

#include <functional>
#include <string>
#include <utility>

#include "base/disk_id.h"
#include "base/result.h"
#include "cluster/layout/layout_keeper.h"
#include "cluster/membership/removal.h"

namespace hamster::cluster {

// All answer kNotFound if no member has the disk. Each kPrecondition says what to do.
class DiskVerbs {
  public:
    // The pointers outlive it.
    DiskVerbs(runtime::World* control, meta::Replica* replica, LayoutKeeper* layout,
              Removal::AskStatus status)
        : control_(control), replica_(replica), layout_(layout), status_(std::move(status)) {}

    // The disk gives its places away, also a dead one. A plan that must_ask() is only answered,
    // unless `agreed`. kPrecondition: the other disks are too few or too small.
    runtime::Task<Result<DrainPlan>> drain(base::DiskId disk, bool agreed,
                                           meta::Group* through = nullptr);
    // kPrecondition: another disk replaces it, or its node is drained.
    runtime::Task<Result<void>> undrain(base::DiskId disk, meta::Group* through = nullptr);
    // kPrecondition: it is not empty, or others may need the shards that it keeps.
    runtime::Task<Result<void>> remove(base::DiskId disk, meta::Group* through = nullptr);
    // The same with a disk that never comes back. Only looks, unless `agreed` or nothing needs the
    // disk. kPrecondition: it works, or nothing has tried to rebuild it.
    runtime::Task<Result<NodeLoss>> remove_lost(base::DiskId disk, bool agreed,
                                                meta::Group* through = nullptr);
    // Removals under way stop waiting.
    void stop() { stopping_ = true; }

  private:
    runtime::Task<Result<std::string>> why_still_needed(base::DiskId disk);
    runtime::Task<Result<void>> propose(proto::Command command, meta::Group* through);

    runtime::World* control_;
    meta::Replica* replica_;
    LayoutKeeper* layout_;
    const Removal::AskStatus status_;
    bool stopping_ = false;
};

}  // namespace hamster::cluster
