// Carries out the running restores where this node leads, and plans previews on any node. How far a
// restore has come is in the metadata, so another leader goes on where this one stopped. All that
// is kept here can be read again. Control loop.
#pragma once

#include <cstddef>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "feed/context.h"
#include "feed/restore/planner.h"

namespace hamster::feed {

class Restores {
  public:
    // `context` outlives it.
    explicit Restores(const Context* context);

    void start();
    // On each node, now and then: drops previews that were given up, and sets the gauge.
    void tidy();
    // One page of what a restore would do, by the metadata as this node has it.
    runtime::Task<Result<RestorePage>> preview(BucketMoment moment, std::string after);

  private:
    Result<std::vector<proto::Restore>> read_running();
    // One step of each of the oldest restores.
    jobs::Step round(jobs::Job* job);
    runtime::Task<Result<void>> step(const jobs::Job* job, proto::Restore restore);
    runtime::Task<void> drop_planners();
    runtime::Task<Result<RestorePage>> plan_on_pool(RestorePlanner* planner, std::string after,
                                                    std::string began);
    void count_progress(const proto::Restore& before);

    // Between two pages of a preview, so that the feed is not read again for each.
    struct Resting {
        std::unique_ptr<RestorePlanner> planner;
        runtime::Time since;
    };

    const Context* context_;
    std::map<std::string, std::unique_ptr<RestorePlanner>> planners_;  // by the id of the restore
    std::list<Resting> resting_;                                       // oldest first
    runtime::Semaphore previews_;
    base::Gauge& running_;
    base::Counter& changed_;
    base::Counter& unchanged_;
    base::Counter& left_out_;
};

}  // namespace hamster::feed
