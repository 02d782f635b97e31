// The reconciler of one node: makes its disk match the metadata, for ever. Its loops do not wait
// for each other: what is missing here is restored (walker.h); garbage goes (collector.h), and so
// does what else nothing needs (orphans.h); objects expire (expirer.h); segments that this leaves
// sparse are compacted; everything is read now and then (scrub.h); and blobs get another geometry
// (reencode.h). Whatever it does follows from the metadata, so a crash costs nothing but the walk
// that comes after it. Control loop, except where said.
#pragma once

#include <cstdint>
#include <string>

#include "base/metrics.h"
#include "objects/collector.h"
#include "objects/expirer.h"
#include "objects/orphans.h"
#include "objects/reconcile_context.h"
#include "objects/reencode.h"
#include "objects/repairer.h"
#include "objects/resealer.h"
#include "objects/scrub.h"
#include "objects/walker.h"
#include "runtime/sync.h"

namespace hamster::objects {

class Reconciler {
  public:
    Reconciler(ReconcileContext context, base::Metrics* metrics);
    Reconciler(const Reconciler&) = delete;
    Reconciler& operator=(const Reconciler&) = delete;

    // Starts the loops in `gate`, which is the control loop's.
    void start(runtime::Gate* gate);
    // One round of all but the scrub.
    runtime::Task<void> round();

    // Makes this node have the shard, because a client waits for it. As of Repairer::restore().
    runtime::Task<Result<void>> pull(BlobPlace blob, base::Slot slot);
    // RemoteMethod::kPull and kRemove.
    runtime::Task<Result<std::string>> serve_pull(std::string payload);
    runtime::Task<Result<std::string>> serve_remove(std::string payload) {
        return collector_.serve_remove(std::move(payload));
    }
    // A shard was found damaged, or missing where it was looked for. Any loop.
    void note_suspect(const shards::ShardId& shard) { walker_.note_suspect(shard); }

    // What is known of a shard of this node beside the index, which says `found`.
    [[nodiscard]] Holding holding_of(const shards::ShardId& shard, Holding found) const {
        return walker_.holding_of(shard, found);
    }

    std::uint64_t scrub_now() { return scrubber_.begin_now(); }

    [[nodiscard]] ReconcileReport report();
    [[nodiscard]] const ReconcileContext& context() const { return context_; }

  private:
    runtime::Task<void> urgent_loop();
    runtime::Task<void> repair_loop();
    runtime::Task<void> collect_loop();
    runtime::Task<void> expire_loop();
    runtime::Task<void> reseal_loop();
    runtime::Task<void> orphans_loop();
    runtime::Task<void> compact_loop();
    runtime::Task<void> compact();
    runtime::Task<void> reencode_loop();
    [[nodiscard]] std::uint64_t pause_after(runtime::Time begun, bool is_done) const;
    [[nodiscard]] std::uint64_t bytes_per_s();

    const ReconcileContext context_;
    runtime::Semaphore turns_{1};
    Repairer repairer_;
    Reencoder reencoder_;
    Walker walker_;
    Collector collector_;
    Expirer expirer_;
    Resealer resealer_;
    OrphanScan orphans_;
    runtime::Semaphore one_compaction_{1};
    ParityCheck parity_;
    Scrubber scrubber_;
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
    base::Counter& compactions_;
};

}  // namespace hamster::objects
