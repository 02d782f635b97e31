// Removes the shards of one disk that nothing needs: orphans, which no row names, and extra
// shards, whose slot has moved to another disk. A shard that a command under way could still name
// is never removed, nor one whose blob is not known to be whole without it. The top of orphans.cc
// has the proof. Control loop.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "base/metrics.h"
#include "meta/view/view.h"
#include "reconcile/context.h"
#include "reconcile/pacer.h"
#include "reconcile/report.h"
#include "runtime/sync.h"

namespace hamster::reconcile {

class OrphanScan {
  public:
    // `turns`: as of the Walker.
    OrphanScan(const DiskContext* context, runtime::Semaphore* turns, base::Metrics* metrics);

    // Looks at every shard of the disk, and removes those that have not been needed for long
    // enough.
    [[nodiscard]] jobs::Spec job();
    // The next step scans, whenever the last one did.
    void make_due() { is_asked_ = true; }
    // Extra shards that the last round has met, and that are about to go.
    [[nodiscard]] Backlog extra() const { return extra_; }

  private:
    enum class Fate : std::uint8_t { kStays, kOrphan, kExtra };
    jobs::Step step(jobs::Job* job);
    // Soon where space is needed, otherwise seldom.
    [[nodiscard]] bool is_due() const;
    runtime::Task<Result<void>> scan();
    runtime::Task<Result<std::optional<shards::ShardId>>> page(
        std::optional<shards::ShardId> after);
    runtime::Task<Result<std::vector<shards::ShardInfo>>> suspects_of(
        const meta::View* view, const std::vector<shards::ShardInfo>* listed, bool hurries);
    Result<Fate> fate_of(const meta::View& view, const shards::ShardId& shard) const;
    bool note_unneeded(const shards::ShardId& shard, Fate fate, std::uint64_t now_ms);
    [[nodiscard]] Result<bool> keeps_extra(const meta::View& view) const;
    runtime::Task<Result<void>> hold_back_needed(meta::View view,
                                                 std::vector<shards::ShardInfo>* suspects);
    runtime::Task<Result<void>> remove_unneeded(std::vector<shards::ShardInfo> suspects);
    Result<std::vector<shards::ShardId>> still_unneeded(
        const meta::View& view, const std::vector<shards::ShardInfo>& suspects);

    const DiskContext* context_;
    runtime::Semaphore* turns_;
    Pass pass_{context_};
    Pacer pacer_;
    // Shards that were not needed when they were last listed.
    struct Unneeded {
        Fate fate = Fate::kOrphan;
        std::uint64_t since_ms = 0;  // cluster time when that was first seen
        std::uint64_t scan = 0;      // the last one that saw it
        // Of an extra shard: the version of its partition under which the blob was found whole.
        std::uint64_t whole_under = 0;
    };
    std::map<shards::ShardId, Unneeded> unneeded_;
    std::uint64_t scan_ = 0;
    std::uint64_t rest_ms_ = 0;   // after the last page
    bool has_met_extra_ = false;  // in it
    Backlog extra_;
    Backlog extra_so_far_;          // in the round under way
    bool is_making_space_ = false;  // the disk was full, and there have been extra shards since
    std::optional<runtime::Time> ended_;  // the last round
    std::uint64_t took_ms_ = 0;
    bool is_asked_ = false;
    bool has_overflown_ = false;  // the last round could not remember all extra shards
    struct Counters {
        base::Counter& orphans;
        base::Counter& orphan_bytes;
        base::Counter& extra;
        base::Counter& extra_bytes;
    };
    Counters counters_;
};

}  // namespace hamster::reconcile
