// The scrub reads all shards of one disk again and again, at a low rate. So damage is found while
// other shards are still there to repair it. Now and then it also compares parity with data
// (parity_check.h).
//
// It skips shards that the metadata does not need here: their damage would raise an alarm that no
// repair ends. It may read from the page cache, because data there is too young for the damage that
// matters.
//
// A node with several disks reads them segment by segment, which spares hard disks most seeks. A
// node with one disk follows the ids.
//
// Its position is saved in a file now and then, so a node that restarts often still gets through
// all shards. After a crash some shards are read twice. Control loop.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string_view>

#include "base/metrics.h"
#include "reconcile/context.h"
#include "reconcile/pacer.h"
#include "reconcile/parity_check.h"

namespace hamster::reconcile {

// On each disk: docs/formats/data-directory.md.
inline constexpr std::string_view kScrubFile = "scrub";

class Scrubber {
  public:
    // A read counts for so many bytes at least: a disk does not read small records much faster.
    static constexpr std::uint64_t kLeastRead = 64 * 1024;

    // Who is told what it finds.
    struct Findings {
        std::function<void(const shards::ShardId&)> on_damage;
        std::function<void(const base::BlobId&)> on_contradiction;
        std::function<void()> on_pass;  // has ended
    };
    Scrubber(const DiskContext* context, ParityCheck* parity, Findings findings,
             base::Metrics* metrics);

    [[nodiscard]] jobs::Spec job();
    // The next step begins a pass from the first shard on, at the rate of repair.
    void begin_now() { is_asked_ = true; }

    struct Report {
        std::uint64_t bytes = 0;    // read since start
        std::uint64_t passes = 0;   // since start
        std::uint32_t percent = 0;  // of the shards, in this pass
        std::uint64_t damaged = 0;  // shards, since start
    };
    [[nodiscard]] Report report() const { return report_; }

  private:
    runtime::Task<void> load();
    runtime::Task<void> save();
    jobs::Step step(jobs::Job* job);
    runtime::Task<Result<bool>> page();
    runtime::Task<Result<bool>> next_segment();
    runtime::Task<void> scrub(shards::ShardInfo shard);
    void begin_turns();
    bool is_damage(const shards::ShardId& shard, const Error& error);
    runtime::Task<bool> is_harmful(shards::ShardId shard);
    runtime::Task<Result<void>> verify(shards::ShardInfo shard);
    [[nodiscard]] std::uint64_t bytes_per_s() const;

    const DiskContext* context_;
    ParityCheck* parity_;
    Findings findings_;
    Pass pass_{context_};
    Pacer pacer_;
    bool is_loaded_ = false;
    bool is_in_pass_ = false;
    runtime::Time begun_;  // this pass, or the last
    std::optional<shards::ShardId> after_;
    std::uint32_t segment_ = 0;
    std::uint64_t begun_ms_ = 0;  // by the clock of this machine
    runtime::Time saved_at_{INT64_MIN / 2};
    bool is_asked_ = false;    // somebody wants a pass, and it has not begun
    bool is_hurried_ = false;  // the pass under way is such a one
    Report report_;
    ParityCheck::Turns turns_;
    std::set<shards::ShardId> passed_by_;  // whose files could not be opened; bounded
    base::Counter& bytes_;
    base::Counter& damaged_;
};

}  // namespace hamster::reconcile
