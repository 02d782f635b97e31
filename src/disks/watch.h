// Watches a disk of this node: it probes it once in each interval, has the judge decide, and
// shows the verdict in the log. What follows from the verdict is up to its owner.
// Control loop.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/metrics.h"
#include "disks/judge.h"
#include "disks/probe_file.h"
#include "jobs/runner.h"
#include "runtime/world.h"

namespace hamster::disks {

class Watch {
  public:
    struct Links {
        // Of the other disks that were heard of a moment ago.
        std::function<std::vector<Vitals>()> others;
        // Called with those of this disk: by load(), and whenever they may have changed.
        std::function<void(const Vitals&)> tell;
    };

    // The pointers outlive it.
    Watch(runtime::World* control, jobs::Runner* runner, runtime::Micros interval, Links links,
          base::Metrics* metrics);

    // Reads the verdict from before the restart, and writes nothing. Once, before all else.
    runtime::Task<void> load();
    void start();
    // For one of several disks. `name` is for the log. The disk fails when the file `mark` is gone:
    // open files still take writes after somebody has emptied the directory.
    void share_node(std::string name, std::string mark);
    // No probe begins any more. May be repeated.
    void end() { jobs_.end(); }
    runtime::Task<void> stop() { return jobs_.stop(); }

    // Why the disk counts as dying, for people; empty: it does not.
    [[nodiscard]] std::string reason() const { return judge_->reason(); }
    // "its disk hangs" or "its disk fails" while the probes do, also on an idle node; else empty.
    [[nodiscard]] std::string failure() const;
    [[nodiscard]] const Judge& judge() const { return *judge_; }
    // As Judge's; returns when that is durable. After an error it is in force all the same, until
    // the node stops.
    runtime::Task<Result<void>> accept();

  private:
    jobs::Step look();
    runtime::Task<void> probe();
    [[nodiscard]] bool may_rest() const;
    void publish();

    runtime::World* control_;
    const runtime::Micros interval_;
    const Links links_;
    ProbeFile file_;
    std::unique_ptr<Judge> judge_;  // never null
    base::Counter& errors_;
    std::string name_;  // these two are empty for the only disk
    std::string mark_;
    bool is_emptied_ = false;
    std::uint64_t disk_errors_ = 0;     // as Disk::errors() was last
    std::uint64_t durable_writes_ = 0;  // of the disk, when the last probe began
    runtime::Time probed_;
    std::uint64_t probes_begun_ = 0;
    std::uint64_t last_durable_probe_ = 0;
    std::optional<runtime::Time> probing_since_;
    std::uint64_t failed_probes_ = 0;  // in a row
    bool is_told_ = false;             // the log says that the disk is dying
    jobs::Group jobs_;
};

// The gauges of a node: those of its worst disk.
void show_verdicts(base::Metrics* metrics,
                   const std::function<std::vector<const Watch*>()>& watches);

}  // namespace hamster::disks
