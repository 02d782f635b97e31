#include "reconcile/reconciler.h"

#include <algorithm>
#include <utility>

#include "base/log.h"
#include "reconcile/usage_counter.h"

namespace hamster::reconcile {

using runtime::Micros;
using runtime::Task;

namespace {

// The rate is that of one to two spans of this length, if the report is asked for that often.
constexpr Micros kRateSpan = std::chrono::seconds(5);
// After a round that left something undone the next one waits this many times as long as it took,
// but no longer than the most.
constexpr std::uint64_t kRetryFactor = 2;
constexpr std::uint64_t kMostRetryMs = 60'000;
// Looks whether something is due; one read if not.
constexpr std::uint64_t kExpireEveryMs = 1'000;

// Repair begins so soon after the start, or after a change of the layout.
std::uint64_t soon_ms(const Options& options) { return options.reconcile_interval_ms / 5 + 1; }

// 0: there is none, or it cannot be read.
std::uint64_t layout_version(const ReconcileContext& context) {
    const auto layout = context.metadata->here().layout();
    return layout ? layout->version() : 0;
}

}  // namespace

Reconciler::Reconciler(objects::DataPath* data_path, Options options, base::Metrics* m,
                       std::vector<runtime::Executor> loops)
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
      expirer_(&context_, m),
      resealer_(&context_, m),
      orphans_(&context_, &turns_, m),
      parity_(&context_, m),
      scrubber_(&context_, &parity_,
                {[this](const shards::ShardId& shard) { walker_.note_suspect(shard); },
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
      compactions_(m->counter("hamster_compactions_total", "Sparse segments rewritten")) {}

void Reconciler::start() {
    runtime::Gate& gate = context_.node->background();
    const runtime::Executor& executor = context_.control->executor;
    runtime::spawn(executor, gate, "urgent repair", urgent_loop());
    runtime::spawn(executor, gate, "pressing repair", pressing_loop());
    runtime::spawn(executor, gate, "repair", repair_loop());
    runtime::spawn(executor, gate, "collect", collect_loop());
    runtime::spawn(executor, gate, "expire", expire_loop());
    runtime::spawn(executor, gate, "count usage", keep_usage_counted(&context_));
    runtime::spawn(executor, gate, "reseal", reseal_loop());
    runtime::spawn(executor, gate, "orphans", orphans_loop());
    runtime::spawn(executor, gate, "compact", compact_loop());
    runtime::spawn(executor, gate, "scrub", scrubber_.run());
    runtime::spawn(executor, gate, "stocktaking", stocktaking_.run());
    runtime::spawn(executor, gate, "reencode", reencode_loop());
}

// How long to wait after a round.
std::uint64_t Reconciler::pause_after(runtime::Time begun, bool is_done) const {
    const std::uint64_t interval_ms = options_.reconcile_interval_ms;
    if (is_done) return interval_ms;
    return std::max(interval_ms, std::min(kRetryFactor * context_.ms_since(begun), kMostRetryMs));
}

Task<void> Reconciler::urgent_loop() {
    std::uint64_t wait_ms = soon_ms(options_);
    while (true) {
        const bool go_on = co_await context_.pause(wait_ms);
        if (!go_on) co_return;
        const runtime::Time begun = context_.now();
        is_in_urgent_round_ = true;
        const bool is_done = co_await walker_.urgent();
        is_in_urgent_round_ = false;
        wait_ms = pause_after(begun, is_done);
    }
}

// Overtakes an urgent round that has much to do, or that overload holds back.
Task<void> Reconciler::pressing_loop() {
    while (true) {
        const bool go_on = co_await context_.pause(options_.reconcile_interval_ms);
        if (!go_on) co_return;
        if (is_in_urgent_round_) (void)co_await walker_.pressing();
    }
}

Task<void> Reconciler::repair_loop() {
    co_await walker_.take_sample(context_.metadata->here());
    co_await walker_.renew_sample();
    std::uint64_t wait_ms = options_.reconcile_interval_ms;
    std::uint64_t walked_layout = 0;
    while (true) {
        const bool go_on = co_await wait_for_walk(wait_ms, walked_layout);
        if (!go_on) co_return;
        const runtime::Time begun = context_.now();
        walked_layout = layout_version(context_);
        const bool is_done = co_await walker_.round(false);
        wait_ms = pause_after(begun, is_done);
        (void)report();  // publishes the gauges
    }
}

// As ReconcileContext::pause(), but another layout ends it.
Task<bool> Reconciler::wait_for_walk(std::uint64_t ms, std::uint64_t walked_layout) {
    while (true) {
        const std::uint64_t nap = std::min(ms, soon_ms(options_));
        const bool go_on = co_await context_.pause(nap);
        ms -= nap;
        if (!go_on || ms == 0 || layout_version(context_) != walked_layout) co_return go_on;
    }
}

Task<void> Reconciler::collect_loop() {
    while (true) {
        const bool go_on = co_await context_.pause(options_.reconcile_interval_ms);
        if (!go_on) co_return;
        co_await collector_.round();
    }
}

Task<void> Reconciler::expire_loop() {
    while (true) {
        const bool go_on =
            co_await context_.pause(std::min(kExpireEveryMs, options_.reconcile_interval_ms));
        if (!go_on) co_return;
        co_await expirer_.round();
    }
}

Task<void> Reconciler::reseal_loop() {
    while (true) {
        const bool go_on = co_await context_.pause(options_.reconcile_interval_ms);
        if (!go_on) co_return;
        co_await resealer_.round();
    }
}

Task<void> Reconciler::orphans_loop() {
    while (true) {
        const bool go_on = co_await context_.pause(options_.reconcile_interval_ms);
        if (!go_on) co_return;
        if (orphans_.is_due()) co_await orphans_.round();
    }
}

Task<void> Reconciler::compact_loop() {
    while (true) {
        const bool go_on = co_await context_.pause(options_.reconcile_interval_ms);
        if (!go_on) co_return;
        co_await compact();
    }
}

// All that is sparse. Clients get half of the time, unless they wait for the space.
Task<void> Reconciler::compact() {
    co_await one_compaction_.acquire(1);
    for (bool go_on = true; go_on;) {
        const runtime::Time begun = context_.now();
        auto compacted = co_await context_.shards->compact_one();
        if (!compacted) LOG_WARN("objects", "compaction: {}", compacted.error().context);
        if (!compacted || !*compacted) break;
        compactions_.add();
        const std::uint64_t rest_ms = context_.shards->is_full() ? 0 : context_.ms_since(begun);
        go_on = co_await context_.pause(std::max(kPageGapMs, rest_ms));
    }
    one_compaction_.release(1);
}

Task<void> Reconciler::reencode_loop() {
    while (true) {
        const bool go_on = co_await context_.pause(options_.reconcile_interval_ms);
        if (!go_on) co_return;
        co_await losses_.look_for_found();
        co_await reencoder_.round();
    }
}

Task<void> Reconciler::run_once() { co_await runtime::run_on(context_.control->executor, round()); }

Task<void> Reconciler::round() {
    (void)co_await walker_.urgent();
    (void)co_await walker_.round(true);
    co_await collector_.round();
    co_await expirer_.round();
    co_await resealer_.round();
    co_await orphans_.round();
    co_await compact();
    co_await losses_.look_for_found();
    co_await reencoder_.round();
    (void)report();
}

Task<Result<void>> Reconciler::pull(objects::BlobPlace blob, base::Slot slot) {
    if (slot.value >= blob.shape.width()) co_return fail(Code::kInvalid, "no such slot");
    const shards::ShardId shard{blob.blob, slot};
    const bool is_whole = co_await repairer_.is_whole(shard, blob.shape, Repairer::Pace::kUrgent);
    if (is_whole) co_return Result<void>{};
    auto restored = co_await repairer_.restore(std::move(blob), slot, Repairer::Pace::kUrgent);
    co_return restored;
}

Task<Result<std::string>> Reconciler::serve_pull(std::string payload) {
    CO_TRY_ASSIGN(objects::PullOrder order, objects::decode_pull(payload));
    auto pulled = co_await pull(std::move(order.blob), order.slot);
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
