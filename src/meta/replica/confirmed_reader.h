// Linearizable reads: rows that hold everything that was acknowledged before the call. A replica
// that cannot confirm this with the leader, or is in doubt, answers with an error.
//
// The readers of one loop share a trip to the control loop, and the view that it brings. A reader
// may join a trip only until the leader is asked: an earlier question could miss a write that was
// acknowledged before the reader came. Control loop; view() on any loop.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "meta/replica/active_store.h"

namespace hamster::meta {

class ConfirmedReader {
  public:
    ConfirmedReader(ReplicaContext* context, const StoreState* state, const ActiveStore* store)
        : context_(context), state_(state), store_(store) {}

    // As Group's.
    runtime::Task<Result<View>> view();
    // `before_asking`: as in Driver::read_barrier(), for each attempt.
    runtime::Task<Result<SharedRows>> confirmed_rows(std::function<void()> before_asking = {});
    // At the start of a lone voter: waits until everything in its log is applied.
    runtime::Task<Result<void>> catch_up_alone();

  private:
    struct Trip;
    // The open trip of the loop. True: it is a new one, which the caller has to make.
    std::pair<std::shared_ptr<Trip>, bool> join_trip(const runtime::Executor& loop);
    void close_trip(const Trip* trip);
    runtime::Task<void> make_trip(Trip* trip);

    ReplicaContext* context_;
    const StoreState* state_;
    const ActiveStore* store_;
    std::mutex mutex_;                               // guards the list only
    std::vector<std::shared_ptr<Trip>> open_trips_;  // at most one for each loop
};

}  // namespace hamster::meta
