// Finds out what only this node can notice about itself, for its Health: whether it serves, what
// damage it has met lately, and whether repair gets on. Control loop; it never waits.
#pragma once

#include <cstdint>

#include "admin/alarms/recent_count.h"
#include "base/metrics.h"
#include "proto/cluster.pb.h"

namespace hamster::admin {

struct Backend;

class OwnConcerns {
  public:
    // `node` has all its parts, and outlives this.
    explicit OwnConcerns(const Backend* node);

    void look();
    // As of the last look.
    [[nodiscard]] const proto::Concerns& found() const { return found_; }

  private:
    void count_faults(std::uint64_t uptime_s);

    const Backend* node_;
    const base::Counter* wrong_stripes_total_;
    RecentCount wrong_stripes_;
    RecentCount damaged_files_;
    RecentFaults corrupt_slices_;
    RecentFaults missing_slices_;
    RecentFaults failed_writes_;
    std::uint64_t restored_blobs_ = 0;
    std::uint64_t repair_got_on_at_s_ = 0;  // uptime at which it last did, or had nothing to do
    proto::Concerns found_;
};

}  // namespace hamster::admin
