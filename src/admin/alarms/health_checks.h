// Readiness and health of this node, for load balancers and supervisors. The checks run in the
// background and answers come from their last result, so frequent questions or a hanging disk block
// nothing.
//
// Ready: clients get answers here. Every request needs an up-to-date view of the metadata, so the
// node asks itself for one each second, as a request would. Both wait some seconds for a new
// leader, so a change of leaders does not make a node unready.
//
// Healthy: a restart would not help. It never depends on what other nodes do.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <string>

#include "base/result.h"
#include "jobs/runner.h"
#include "meta/replica/replica.h"
#include "runtime/sync.h"
#include "runtime/world.h"

namespace hamster::admin {

class HealthChecks {
  public:
    // How long an ordinary start takes at most: until the node knows a leader, and until it has
    // caught up, which a new member does by a copy of all metadata.
    static constexpr std::uint64_t kFindsLeaderWithinS = 30;
    static constexpr std::uint64_t kCatchesUpWithinS = 600;

    // Both outlive it. `objection`: why clients must not be served here, for people; empty: they
    // may. `lack`: the same for what keeps it from being ready, while it serves whom it can; asked
    // after each confirmed view.
    HealthChecks(runtime::World* control, meta::Replica* replica,
                 std::function<std::string()> objection, std::function<std::string()> lack);

    // From here on the node may become ready.
    void start(jobs::Group* group);
    // It is not ready any more. May be repeated.
    void end() {
        is_ending_ = true;
        ready_until_us_ = 0;
    }
    // After Replica::end_waiting(), before its stop().
    runtime::Task<void> stop();

    // Any loop.
    [[nodiscard]] bool is_ready() const;
    // It has not been able to answer a request yet, and that is still ordinary. Control loop.
    [[nodiscard]] bool is_starting() const;
    // There is an objection, and clients are turned away. Any loop.
    [[nodiscard]] bool is_closed() const { return is_closed_.load(); }
    // Says why not. Control loop.
    [[nodiscard]] Result<void> readiness() const;
    // An error: this node takes no part in the metadata until it is started again. Control loop.
    Result<void> health();

  private:
    jobs::Step look();
    void note(Result<void> found);
    void try_log();
    runtime::Task<void> write_to_log();
    [[nodiscard]] Result<void> failure() const;

    runtime::World* control_;
    meta::Replica* replica_;
    const std::function<std::string()> objection_;
    const std::function<std::string()> lack_;
    std::atomic<bool> is_closed_{false};
    // By the clock of the control loop. A node whose control loop hangs stops being ready as well.
    std::atomic<std::int64_t> ready_until_us_{0};
    Result<void> found_;       // by the last look
    bool is_told_ = false;     // the log says that clients get no answers
    bool has_viewed_ = false;  // a view was confirmed since the start
    runtime::Time started_at_{};
    bool is_ending_ = false;
    bool is_writing_ = false;
    runtime::Time wrote_at_{INT64_MIN / 2};
    runtime::Gate gate_;
};

}  // namespace hamster::admin
