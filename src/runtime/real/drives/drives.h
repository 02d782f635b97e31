// Drives on Linux. One thread watches all that are guarded, so a drive is cut off even while the
// control loop waits for it.
#pragma once

#include <memory>

#include "runtime/drives.h"
#include "runtime/real/drives/calls.h"

namespace hamster::runtime::real {

class LinuxDrives : public Drives {
  public:
    // `pool` outlives it.
    static std::unique_ptr<LinuxDrives> create(BlockingPool* pool);
    // Once the loops stand still, and before `pool` stops: cuts off the guarded drives. Afterwards
    // no thread of a drive touches a loop. Idempotent.
    virtual void stop() = 0;
};

// For a library that makes its own system calls. Null: `drive` is null, or not of LinuxDrives.
std::shared_ptr<DriveCalls> calls_of(const Drive* drive);

}  // namespace hamster::runtime::real
