// Writes a copy of the metadata into the data directory, in the background and one at a time.
// `hamster backup-metadata` starts it, asks until it is written, and takes the file away. A copy
// that failed is removed. Control loop.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "meta/replica/replica.h"
#include "runtime/sync.h"
#include "runtime/world.h"

namespace hamster::admin {

struct BackupReport {
    std::string file;         // in the data directory, or absolute; empty: it is being written
    std::uint64_t index = 0;  // of the last log entry in it
    std::uint64_t stamp_ms = 0;
};

class MetadataBackup {
  public:
    // The pointers outlive it. `dir`: where in the data directory the copy is written.
    MetadataBackup(runtime::World* control, meta::Replica* replica, std::string dir)
        : control_(control), replica_(replica), dir_(std::move(dir)) {}

    // kConflict while one is being written.
    Result<void> begin();
    // kNotFound: none was asked for since the start. Otherwise as Replica::back_up().
    [[nodiscard]] Result<BackupReport> look() const;
    // The caller has its copy: removes the file from all mirrors.
    runtime::Task<void> forget_file();
    // After Replica::stop(), which ends what is under way.
    runtime::Task<void> stop() { co_await gate_.close(); }

  private:
    runtime::Task<void> write();
    runtime::Task<Result<meta::CheckpointInfo>> write_to(std::string path);

    runtime::World* control_;
    meta::Replica* replica_;
    const std::string dir_;
    std::optional<Result<BackupReport>> outcome_;
    bool is_busy_ = false;
    runtime::Gate gate_;
};

}  // namespace hamster::admin
