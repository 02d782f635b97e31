// A copy of the metadata for the operator: `hamster backup-metadata` asks for it, looks again and
// again until it is written, and takes the file out of the data directory. Control loop.
#pragma once

#include <optional>
#include <string>

#include "admin/backend.h"
#include "meta/replica/replica.h"
#include "runtime/sync.h"
#include "runtime/world.h"

namespace hamster::node {

class MetadataBackup {
  public:
    // Both outlive it.
    MetadataBackup(runtime::World* control, meta::Replica* replica)
        : control_(control), replica_(replica) {}

    // kConflict while one is being written.
    Result<void> begin();
    // kNotFound: none was asked for since the start. Otherwise as Replica::back_up().
    [[nodiscard]] Result<admin::BackupReport> look() const;
    // After Replica::stop(), which ends what is under way.
    runtime::Task<void> stop() { co_await gate_.close(); }

  private:
    runtime::Task<void> write();
    runtime::Task<Result<meta::CheckpointInfo>> write_to(std::string path);

    runtime::World* control_;
    meta::Replica* replica_;
    std::optional<Result<admin::BackupReport>> outcome_;
    bool is_busy_ = false;
    runtime::Gate gate_;
};

}  // namespace hamster::node
