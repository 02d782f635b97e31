// Carries out the running restores where this node leads, and plans previews on any node. How far a
// restore has come is in the metadata, so another leader goes on where this one stopped. All that
// is kept here can be read again. Control loop.
#pragma once

#include <cstddef>
#include <list>
#include <map>
#include <memory>
#include <string>

#include "feed/context.h"
#include "feed/restore/planner.h"

namespace hamster::feed {

class Restores {
  public:
    // `context` outlives it.
    explicit Restores(const Context* context);

    // Until the node stops.
    runtime::Task<void> run();
    // One page of what a restore would do, by the metadata as this node has it.
    runtime::Task<Result<RestorePage>> preview(BucketMoment moment, std::string after);

  private:
    // One step of each of the oldest restores. False: none of them has got further.
    runtime::Task<bool> round();
    runtime::Task<Result<void>> step(RestorePlanner* planner, proto::Restore restore);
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
    std::string last_complaint_;
    base::Gauge& running_;
    base::Counter& changed_;
    base::Counter& unchanged_;
    base::Counter& left_out_;
};

}  // namespace hamster::feed
