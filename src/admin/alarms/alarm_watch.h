// Looks for alarms in the background, for the metric `hamster_alarm` and the log. One node watches
// each alarm: every node those about itself, and the leader those about the cluster. So no node
// asks another one for this, and a scrape only reads the last result. Control loop.
#pragma once

#include <string>
#include <vector>

#include "admin/alarms/own_concerns.h"
#include "admin/alarms/standing_alarms.h"
#include "admin/ops/cluster_status.h"
#include "base/metrics.h"
#include "jobs/runner.h"
#include "runtime/world.h"

namespace hamster::admin {

struct Backend;

class AlarmWatch {
  public:
    // `node` has all its other parts, and outlives this.
    explicit AlarmWatch(Backend* node);

    // Once the node serves. The group stops after Replica::end_waiting(), before Cluster::stop().
    void start(jobs::Group* group);

    // At most a second old.
    [[nodiscard]] const proto::Concerns& concerns() const { return concerns_.found(); }
    // What this node says about itself right now. After Cluster::open().
    MemberStatus look_at_self();

  private:
    jobs::Step look();
    jobs::Step look_at_cluster(jobs::Job* job);
    void leave_to_next_leader();
    void collect(base::Collected& out) const;

    Backend* node_;
    OwnConcerns concerns_;
    StandingAlarms own_;
    StandingAlarms of_cluster_;  // empty unless this node leads
    std::string why_no_leader_;  // empty: there is one
    runtime::Time look_at_cluster_at_{};
};

}  // namespace hamster::admin
