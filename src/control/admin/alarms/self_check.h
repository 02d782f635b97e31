// Detects the problems that only this node can see in itself: whether it serves clients, what
// damage it has found in the last 24 hours, which jobs are stalled, and whether repair makes
// progress. `AlarmMonitor` runs it, and the result (`Concerns` in the schema) goes into the node's
// health report to the leader. Runs on the control loop and never blocks.
#pragma once

#include <cstdint>

#include "admin/alarms/recent_count.h"
#include "base/metrics.h"
#include "proto/cluster.pb.h"

namespace hamster::admin {

struct Backend;

class SelfCheck {
  public:
    // `node` must have all its components, and must outlive this object.
    explicit SelfCheck(const Backend* node);

    void check();
    // Returns the result of the last check().
    [[nodiscard]] const proto::Concerns& found() const { return found_; }

  private:
    void count_faults(std::uint64_t uptime_s);

    const Backend* node_;
    const base::Counter* wrong_stripes_total_;
    RecentCount wrong_stripes_;  // stripes whose parity does not match their data
    RecentCount damaged_files_;
    RecentFaults corrupt_slices_;
    RecentFaults missing_slices_;
    RecentFaults failed_writes_;
    std::uint64_t restored_blobs_ = 0;
    std::uint64_t repair_progressed_at_s_ = 0;  // uptime when repair last made progress or was idle
    proto::Concerns found_;
};

}  // namespace hamster::admin
