// The reconciler of one node: the jobs that make its disk match the metadata.
//
// - walker.h finds missing, damaged and moving shards, and repairer.h restores them;
//   repair_jobs.h runs them.
// - collector.h removes garbage, and orphans.h other shards that nothing needs.
// - scrub.h reads all shards to find damage.
// - reencode.h stores blobs anew in another profile; resealer.h follows a rotated master key.
// - expirer.h carries out lifecycle rules; usage_counter.h keeps the usage counted.
// - compaction.h rewrites segments that have become sparse.
// - losses/ reports on objects that are at risk or lost, and helps with lost ones.
//
// Each job runs at its own pace. All work follows from the metadata and the index of shards, so a
// crash loses no work that is still to be done. Control loop, except where said.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/metrics.h"
#include "jobs/runner.h"
#include "objects/repair.h"
#include "reconcile/collector.h"
#include "reconcile/context.h"
#include "reconcile/losses/losses.h"
#include "reconcile/losses/lost_bytes.h"
#include "reconcile/losses/risk_survey.h"
#include "reconcile/orphans.h"
#include "reconcile/reencode.h"
#include "reconcile/repair_jobs.h"
#include "reconcile/repairer.h"
#include "reconcile/resealer.h"
#include "reconcile/scrub.h"
#include "reconcile/stocktaking.h"
#include "reconcile/walker.h"
#include "runtime/sync.h"

namespace hamster::reconcile {

class Reconciler : public objects::Repair {
  public:
    // The pointers outlive it. `loops`: as for Repairer; they run until DataPath::stop() returns.
    Reconciler(objects::DataPath* data_path, jobs::Runner* runner, Options options,
               base::Metrics* metrics, std::vector<runtime::Executor> loops = {});
    Reconciler(const Reconciler&) = delete;
    Reconciler& operator=(const Reconciler&) = delete;

    // Starts the jobs. They end with DataPath::stop().
    void start();
    runtime::Task<void> stop() override { return jobs_.stop(); }
    // Lets the jobs that restore, remove or rewrite catch up: for tests and the simulator. Any
    // loop.
    runtime::Task<void> run_once();
    // Begins to read every shard of this node anew, at the rate of repair. Answers what
    // ReconcileReport::scrub_passes will be when that is done.
    std::uint64_t scrub_now();
    // What it has to do and has done.
    [[nodiscard]] ReconcileReport report();
    // For the counts of what survives.
    [[nodiscard]] proto::ShardGaps gaps() const { return walker_.gaps(); }
    // As Walker's.
    void doubt_all() { walker_.doubt_all(); }
    [[nodiscard]] bool doubts_all() const { return walker_.doubts_all(); }
    // For the operator: which versions are at risk or lost, and what can be done about lost ones.
    RiskSurvey& risk_survey() { return risk_survey_; }
    Losses& losses() { return losses_; }
    LostBytes* lost_bytes() { return lost_bytes_.get(); }

    runtime::Task<Result<void>> pull(base::DiskId disk, objects::BlobPlace blob,
                                     base::Slot slot) override;
    runtime::Task<Result<std::string>> serve_pull(std::string payload) override;
    runtime::Task<Result<std::string>> serve_remove(std::string payload) override {
        return collector_.serve_remove(std::move(payload));
    }
    void note_suspect(const base::DiskId& /*disk*/, const shards::ShardId& shard) override {
        walker_.note_suspect(shard);
    }
    [[nodiscard]] objects::Holding holding_of(const base::DiskId& /*disk*/,
                                              const shards::ShardId& shard,
                                              objects::Holding found) const override {
        return walker_.holding_of(shard, found);
    }

  private:
    runtime::Task<void> round();
    [[nodiscard]] std::uint64_t bytes_per_s();

    const Options options_;
    const ReconcileContext context_;
    runtime::Semaphore turns_{1};
    Repairer repairer_;
    Reencoder reencoder_;
    Walker walker_;
    RepairJobs repair_{&context_, &walker_, &repairer_, [this] { (void)report(); }};  // the gauges
    Collector collector_;
    Resealer resealer_;
    OrphanScan orphans_;
    ParityCheck parity_;
    Scrubber scrubber_;
    Stocktaking stocktaking_{&context_, &walker_};
    RiskSurvey risk_survey_{&context_};
    Losses losses_{&context_};
    std::unique_ptr<LostBytes> lost_bytes_ = make_lost_bytes(&context_);
    // What had been restored at times some seconds apart, for the rate.
    struct Mark {
        runtime::Time at;
        std::uint64_t bytes = 0;
    };
    Mark older_{context_.now()};
    Mark newer_{context_.now()};
    base::Gauge& missing_gauge_;
    base::Gauge& moving_gauge_;
    base::Gauge& damaged_gauge_;
    base::Gauge& backlog_bytes_gauge_;
    base::Gauge& rate_gauge_;
    base::Gauge& left_gauge_;
    base::Gauge& degraded_gauge_;
    base::Metrics* metrics_;
    jobs::Group jobs_;
    std::vector<std::shared_ptr<jobs::Job>> round_;  // of run_once(), in its order
    std::shared_ptr<jobs::Job> urgent_;
    std::shared_ptr<jobs::Job> scrub_;
};

}  // namespace hamster::reconcile
