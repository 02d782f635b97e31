// Monitors the health of one disk of this node. A background job times a small durable write (a
// probe) in each interval, and passes the latency and the disk's error count to `HealthEvaluator`.
// Changes of the verdict are logged and reported through a callback; acting on them is up to the
// owner. The job also repeats the `DirectoryCheck`. It runs on the control event loop.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/metrics.h"
#include "disks/directory_check.h"
#include "disks/health_evaluator.h"
#include "disks/probe_file.h"
#include "jobs/runner.h"
#include "runtime/world.h"

namespace hamster::disks {

class HealthMonitor {
  public:
    // The callbacks that connect the monitor with the rest of the node.
    struct Links {
        // Returns the recent reports about the other disks.
        std::function<std::vector<Vitals>()> others;
        // Receives the health summary of this disk: from load(), and whenever it may have changed.
        std::function<void(const Vitals&)> tell;
    };

    // The pointers must outlive this object. `control->disk` is the disk that is monitored.
    HealthMonitor(runtime::World* control, jobs::Runner* runner, runtime::Micros interval,
                  Links links, base::Metrics* metrics);

    // Reads the verdict from before the restart, which each probe writes as its content, and checks
    // the directory. Call it once, before all else.
    runtime::Task<void> load();
    void start();
    // Call it if the node has several disks. `name` is for the log. The disk counts as failed when
    // the file `mark` is gone, because open files still take writes after somebody has emptied the
    // directory.
    void set_multi_disk(std::string name, std::string mark);
    // No probe begins any more. May be repeated.
    void end() { jobs_.end(); }
    runtime::Task<void> stop() { return jobs_.stop(); }

    // Why the disk counts as dying, as a message for the operator. Empty if it is healthy.
    [[nodiscard]] std::string reason() const { return evaluator_->reason(); }
    // A message if the probes hang or fail or the disk's files are gone, also on an idle node.
    // Otherwise it is empty.
    [[nodiscard]] std::string failure() const;
    [[nodiscard]] const DirectoryCheck& directory() const { return directory_; }
    [[nodiscard]] const HealthEvaluator& evaluator() const { return *evaluator_; }
    // Declares that the disk's current latency is normal (HealthEvaluator::accept()), and returns
    // when that is durable. After an error it still applies until the node stops.
    runtime::Task<Result<void>> accept();
    // Has the next probe store these counts of faults, so that their alarms outlast a restart.
    void keep_recent_faults(std::span<const proto::DiskRecord::RecentFaults> faults);

  private:
    jobs::Step probe_if_due();
    runtime::Task<void> check_directory_if_due();
    runtime::Task<void> probe();
    [[nodiscard]] bool may_skip_probe() const;
    void publish();

    runtime::World* control_;
    const runtime::Micros interval_;
    const Links links_;
    ProbeFile file_;
    DirectoryCheck directory_;
    runtime::Time next_directory_check_{INT64_MIN};
    std::unique_ptr<HealthEvaluator> evaluator_;  // never null
    base::Counter& errors_;
    std::string name_;  // name_ and mark_ are empty for a node's only disk
    std::string mark_;
    bool is_emptied_ = false;           // the file `mark_` is gone
    std::uint64_t disk_errors_ = 0;     // as Disk::errors() was last
    std::uint64_t durable_writes_ = 0;  // of the disk, when the last probe began
    runtime::Time probed_;
    std::uint64_t probes_begun_ = 0;
    std::uint64_t last_durable_probe_ = 0;
    std::optional<runtime::Time> probing_since_;
    std::uint64_t failed_probes_ = 0;  // in a row
    bool has_new_faults_ = false;      // since the last probe began
    bool is_degraded_logged_ = false;  // the log says that the disk is dying
    jobs::Group jobs_;
};

// Registers the node's disk gauges, which show the values of its worst disk.
void register_health_gauges(base::Metrics* metrics,
                            const std::function<std::vector<const HealthMonitor*>()>& watches);

}  // namespace hamster::disks
