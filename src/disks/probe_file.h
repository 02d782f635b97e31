// The file that a node writes to measure its disk. What it writes is what it knows about the disk,
// so that this outlives a restart. It writes two blocks in turn: a crash tears one at most.
// docs/formats/data-directory.md. Control loop; one call at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>

#include "base/bytes.h"
#include "proto/objects.pb.h"
#include "runtime/world.h"

namespace hamster::disks {

inline constexpr std::string_view kProbeFile = "disk.probe";

class ProbeFile {
  public:
    explicit ProbeFile(runtime::Disk* disk) : disk_(disk) {}

    // The newest record that can be read, or an empty one. It changes nothing on the disk.
    runtime::Task<proto::DiskRecord> read();
    // Durable when it returns.
    runtime::Task<Result<runtime::TimedWrite>> write(proto::DiskRecord record);

  private:
    runtime::Task<Result<void>> open();

    runtime::Disk* disk_;
    std::unique_ptr<runtime::File> file_;  // null: not yet, or a write has failed
    std::uint64_t sequence_ = 0;           // of the last record that is durable
};

}  // namespace hamster::disks
