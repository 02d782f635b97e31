// Evaluates the alarms periodically in the background, publishes them as the metric
// `hamster_alarm`, and logs when they begin and end. Each alarm is evaluated by one node: every
// node evaluates those about itself, and the Raft leader those about the cluster. So this needs no
// requests between nodes, and a scrape only reads the last result. Runs on the control event loop.
#pragma once

#include <string>
#include <vector>

#include "admin/alarms/alarm_debouncer.h"
#include "admin/alarms/self_check.h"
#include "admin/ops/cluster_status.h"
#include "base/metrics.h"
#include "jobs/runner.h"
#include "runtime/world.h"

namespace hamster::admin {

struct Backend;

class AlarmMonitor {
  public:
    // `node` must have all its other components, and must outlive this object.
    explicit AlarmMonitor(Backend* node);

    // Call it once the node serves. Stop the group after Replica::end_waiting() and before
    // Cluster::stop().
    void start(jobs::Group* group);

    // Returns the problems that this node has detected in itself. At most a second old.
    [[nodiscard]] const proto::Concerns& concerns() const { return concerns_.found(); }
    // Returns this node's own status as of now. Call it only after Cluster::open().
    MemberStatus own_status();
    // Returns the active alarms about this node.
    [[nodiscard]] std::vector<Alarm> own_alarms() const { return own_.active_alarms(); }
    // For `hamster accept-disk`: ends the alarms about faults that lie in the past.
    void forget_faults(const base::DiskId& disk) { concerns_.forget_faults(disk); }

    // Returns how long to wait after a check of the cluster that took this time.
    static runtime::Micros pause_after_check(runtime::Micros took);

  private:
    jobs::Step check();
    jobs::Step check_cluster(jobs::Job* job);
    // Forgets the alarms about the cluster when this node stops leading, without ending them.
    void leave_to_next_leader();
    void collect(base::SeriesSink& out) const;

    Backend* node_;
    SelfCheck concerns_;
    AlarmDebouncer own_;         // the alarms about this node
    AlarmDebouncer of_cluster_;  // empty unless this node leads
    std::string why_no_leader_;  // empty while there is a leader
    runtime::Time check_cluster_at_{};
};

}  // namespace hamster::admin
