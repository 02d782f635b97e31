#include "reconcile/reconciler.h"

#include <algorithm>
#include <utility>

#include "reconcile/compaction.h"
#include "reconcile/expirer.h"
#include "reconcile/usage_counter.h"

namespace hamster::reconcile {

using runtime::Micros;
using runtime::Task;

namespace {

// The rate is that of one to two spans of this length, if the report is asked for that often.
constexpr Micros kRateSpan = std::chrono::seconds(5);

}  // namespace

Reconciler::Reconciler(objects::DataPath* data_path, jobs::Runner* runner, Options options,
                       base::Metrics* m, std::vector<runtime::Executor> loops)
    : options_(options),
      context_{.control = data_path->node().control,
               .metadata = data_path->node().metadata,
               .shards = data_path->node().shards,
               .node = &data_path->node(),
               .data_path = data_path,
               .options = &options_},
      repairer_(&context_, std::move(loops), m),
      reencoder_(&context_, m),
      walker_(&context_, &repairer_, &reencoder_, &turns_, m),
      collector_(&context_, m),
      resealer_(&context_, m),
      orphans_(&context_, &turns_, m),
      parity_(&context_, m),
      scrubber_(&context_, &parity_,
                {[this](const shards::ShardId& shard) {
                     walker_.note_suspect(shard);
                     urgent_->wake();  // only repair can tell whether the object is lost
                 },
                 [this](const base::BlobId& blob) { reencoder_.note_contradiction(blob); }},
                m),
      missing_gauge_(m->gauge("hamster_repair_missing_shards",
                              "Shards that are lost or were never written here, as far as found")),
      moving_gauge_(m->gauge("hamster_repair_moving_shards",
                             "Shards that are to be copied from other nodes")),
      damaged_gauge_(m->gauge("hamster_repair_damaged_shards",
                              "Shards found damaged that repair has not looked at yet")),
      backlog_bytes_gauge_(m->gauge("hamster_repair_backlog_bytes", "Bytes of all of these")),
      rate_gauge_(m->gauge("hamster_repair_bytes_per_second",
                           "Bytes of shards that were restored here, of late")),
      left_gauge_(m->gauge("hamster_repair_seconds_left",
                           "What the backlog takes at that rate; 0: there is none, or no rate")),
      degraded_gauge_(m->gauge("hamster_degraded_blobs",
                               "Blobs of the cluster that lack a shard, by the last full look")),
      metrics_(m),
      jobs_(runner, "objects") {}

void Reconciler::start() {
    const auto walk = jobs_.add(repair_.walk_job());
    urgent_ = jobs_.add(repair_.urgent_job());
    round_ = {
        urgent_,
        walk,
        jobs_.add(collector_.job()),
        jobs_.add(expiry_job(&context_, metrics_)),
        jobs_.add(resealer_.job()),
        jobs_.add(orphans_.job()),
        jobs_.add(compaction_job(&context_, metrics_)),
        jobs_.add(losses_.job()),
        jobs_.add(reencoder_.job()),
    };
    scrub_ = jobs_.add(scrubber_.job());
    jobs_.add(repair_.pressing_job());
    jobs_.add(repair_.repair_job());
    jobs_.add(repair_.moves_job(walk.get()));
    jobs_.add(stocktaking_.job());
    jobs_.add(usage_job(&context_));
}

std::uint64_t Reconciler::scrub_now() {
    scrub_->wake();
    return scrubber_.begin_now();
}

Task<void> Reconciler::run_once() { co_await runtime::run_on(context_.control->executor, round()); }

Task<void> Reconciler::round() {
    repair_.make_due();
    orphans_.make_due();
    for (const std::shared_ptr<jobs::Job>& job : round_) co_await job->catch_up();
    (void)report();
}

Task<Result<void>> Reconciler::pull(base::DiskId /*disk*/, objects::BlobPlace blob,
                                    base::Slot slot) {
    if (slot.value >= blob.shape.width()) co_return fail(Code::kInvalid, "no such slot");
    const shards::ShardId shard{blob.blob, slot};
    const bool is_whole = co_await repairer_.is_whole(shard, blob.shape, Repairer::Pace::kUrgent);
    if (is_whole) co_return Result<void>{};
    auto restored = co_await repairer_.restore(std::move(blob), slot, Repairer::Pace::kUrgent);
    co_return restored;
}

Task<Result<std::string>> Reconciler::serve_pull(std::string payload) {
    CO_TRY_ASSIGN(objects::PullOrder order, objects::decode_pull(payload));
    auto pulled = co_await pull(order.disk, std::move(order.blob), order.slot);
    CO_TRY(pulled);
    co_return std::string();
}

// Shards restored in the last seconds, bytes.
std::uint64_t Reconciler::bytes_per_s() {
    const Mark now{context_.now(), repairer_.restored().bytes};
    if (now.at - newer_.at >= kRateSpan) older_ = std::exchange(newer_, now);
    const auto span_ms = static_cast<std::uint64_t>((now.at - older_.at).count()) / 1000;
    return (now.bytes - older_.bytes) * 1000 / std::max<std::uint64_t>(1, span_ms);
}

ReconcileReport Reconciler::report() {
    const Walker::Report walk = walker_.report();
    const Scrubber::Report scrub = scrubber_.report();
    const Reencoder::Report reencoded = reencoder_.report();
    const Repairer::Totals restored = repairer_.restored();
    ReconcileReport report;
    report.missing = walk.missing;
    report.moving = walk.moving;
    report.damaged = walk.damaged;
    report.extra = orphans_.extra();
    report.degraded_blobs = walk.degraded;
    report.beyond_repair = walk.beyond_repair;
    report.restored_blobs = restored.blobs;
    report.restored_bytes = restored.bytes;
    report.bytes_per_s = bytes_per_s();
    const std::uint64_t backlog = report.backlog_bytes();
    if (report.bytes_per_s > 0) report.left_s = backlog / report.bytes_per_s;
    report.settled_slots = walk.settled;
    report.scrubbed_bytes = scrub.bytes;
    report.scrub_passes = scrub.passes;
    report.scrub_percent = scrub.percent;
    report.scrub_damaged = scrub.damaged;
    report.unchecked_percent =
        std::max(walker_.unchecked_percent(), stocktaking_.unchecked_percent());
    report.reencoded_blobs = reencoded.blobs;
    report.reencoded_bytes = reencoded.bytes;
    missing_gauge_.set(static_cast<std::int64_t>(report.missing.blobs));
    moving_gauge_.set(static_cast<std::int64_t>(report.moving.blobs));
    damaged_gauge_.set(static_cast<std::int64_t>(report.damaged.blobs));
    backlog_bytes_gauge_.set(static_cast<std::int64_t>(backlog));
    rate_gauge_.set(static_cast<std::int64_t>(report.bytes_per_s));
    left_gauge_.set(static_cast<std::int64_t>(report.left_s));
    degraded_gauge_.set(static_cast<std::int64_t>(report.degraded_blobs));
    return report;
}

}  // namespace hamster::reconcile
