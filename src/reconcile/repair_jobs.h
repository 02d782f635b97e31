// The jobs of the Walker. Three do the work, side by side, so that what is urgent overtakes:
// `walk`, `urgent-repair` and `pressing-repair`. One batch can have both lost shards and shards
// that move. So two others, `repair` and `moves`, add up for the operator how each kind gets on,
// and why it waits. Control loop.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <utility>

#include "reconcile/context.h"
#include "reconcile/seldom.h"
#include "reconcile/walker.h"

namespace hamster::reconcile {

class RepairJobs {
  public:
    RepairJobs(const ReconcileContext* context, Walker* walker, const Repairer* repairer,
               std::function<void()> after_walk)
        : context_(context),
          walker_(walker),
          repairer_(repairer),
          after_walk_(std::move(after_walk)) {}

    [[nodiscard]] jobs::Spec walk_job();
    [[nodiscard]] jobs::Spec urgent_job();
    [[nodiscard]] jobs::Spec pressing_job();
    [[nodiscard]] jobs::Spec repair_job();
    // It wakes `walk` when the layout changes.
    [[nodiscard]] jobs::Spec moves_job(jobs::Job* walk);
    // The next walk looks at every partition.
    void make_due() { walks_all_ = true; }

  private:
    // What the last step of `repair` or `moves` has seen.
    struct Seen {
        std::uint64_t idle_bytes = 0;  // Activity::done_bytes when there was no work
        std::uint64_t done_bytes = 0;
        std::uint64_t slices = 0;
        Backlog left = {};
        std::uint64_t total_bytes = 0;
    };

    jobs::Step walk(jobs::Job* job);
    jobs::Step urgent(jobs::Job* job);
    jobs::Step pressing(jobs::Job* job);
    jobs::Next end_round(const Walker::Round& round, runtime::Time begun);
    jobs::Step show_repair(jobs::Job* job);
    jobs::Step show_moves(jobs::Job* job, jobs::Job* walk);
    Result<jobs::Next> show(jobs::Job* job, const Walker::Activity& now, Backlog left, Seen* seen);
    [[nodiscard]] runtime::Micros soon() const;

    const ReconcileContext* context_;
    Walker* walker_;
    const Repairer* repairer_;
    std::function<void()> after_walk_;
    const runtime::Time started_ = context_->now();
    bool has_sampled_ = false;
    bool walks_all_ = false;
    bool is_in_urgent_round_ = false;
    std::uint64_t begun_layout_ = 0;  // its version when the last walk began
    Seen repair_;
    Seen moves_;
    std::map<Code, Seldom> told_;
};

}  // namespace hamster::reconcile
