// What followers that are behind still need of the leader's log, and how fast the log may grow
// until they have it. Pure: it is told once a tick how far everybody is.
//
// Writers never wait for a learner: it catches up if it is faster than they are, and if its
// snapshot arrives before they have added keep_bytes (docs/adr/0103).
//
// For a voter catching up always ends. Let it take r bytes a tick, of rows or of entries, and let
// writers be as fast as they like:
// 1. Entries behind what it has, or behind the snapshot on its way to it, are kept, up to
//    keep_bytes. Either it comes close by itself, or half of keep_bytes fills up, or it has been
//    behind for long. In the last two cases writers are slowed down until it is close.
// 2. Slowed writers add the floor, and half of what the follower took of the log. While it gets a
//    snapshot that is the floor alone: the other half of keep_bytes lasts keep_bytes / 2 / floor
//    ticks. If that does not do, the log goes on without it and a new snapshot begins, with writers
//    slowed down from the start and half the floor: more than twice the time, each time.
// 3. Then the log behind it shrinks by r / 2 less the floor in each tick, until it is close.
// So it ends for everybody who takes more than twice the floor, and whose snapshot takes no longer
// than the last floor allows. Nobody else is waited for, nor is anybody who does not move, or whose
// snapshots break off again and again: one sick node must not keep the others from writing. The
// last one gets another chance now and then, for it may have been mended. docs/adr/0020.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>

#include "base/ids.h"
#include "raft/progress.h"

namespace hamster::raft {

struct CatchUpOptions {
    std::uint64_t keep_bytes = 0;          // of the log, for followers that are behind; 0: none
    std::uint64_t floor_bytes = 50 << 10;  // what writers may always add in a tick
    std::uint64_t keep_for_silent_bytes = 1ULL << 30;  // at most, for who has long taken nothing
};

class CatchUp {
  public:
    // Bytes of the log behind an entry, or all there are.
    using BytesBehind = std::function<std::uint64_t(base::LogIndex)>;

    explicit CatchUp(const CatchUpOptions& options) : options_(options) {}

    // This node leads, and a tick has passed. The log goes on from `base`.
    void tick(const std::map<base::NodeId, Progress>& progress,
              const std::set<base::NodeId>& learners, base::LogIndex base,
              const BytesBehind& bytes_behind);
    // This node does not lead: it knows of nobody.
    void clear();
    // The state up to `index` is on its way to a follower, which needs the entries behind it next.
    void snapshot_began(const base::NodeId& to, base::LogIndex index);
    // Not installed: it broke off, at whichever end.
    void snapshot_ended(const base::NodeId& to, bool installed);

    // The log keeps this entry and all behind it; nullopt: nobody needs any.
    [[nodiscard]] std::optional<base::LogIndex> needed() const;
    // Whether writers may add something now; they say how much it was.
    [[nodiscard]] bool may_add() const { return !is_slowing_ || credit_ > 0; }
    void add(std::uint64_t bytes) {
        if (is_slowing_) credit_ -= static_cast<std::int64_t>(bytes);
    }
    [[nodiscard]] bool is_slowing() const { return is_slowing_; }
    // Whether writers who already wait to add so many bytes will be through soon enough for another
    // one to wait behind them.
    [[nodiscard]] bool may_wait(std::uint64_t bytes) const {
        return !is_slowing_ || bytes <= kWaitTicks * allowance_;
    }

  private:
    static constexpr std::uint64_t kWaitTicks = 40;
    struct Follower {
        base::LogIndex has;              // in its log, or in the snapshot that it gets
        bool gets_snapshot = false;      // now
        bool had_snapshot = false;       // since it was close
        bool is_lost = false;            // needs more than is kept
        bool is_waited_for = false;      // writers are slowed down
        std::uint32_t times_lost = 0;    // after a snapshot
        std::uint64_t idle_ticks = 0;    // since it took anything
        std::uint64_t silent_ticks = 0;  // the same, but a snapshot that broke off counts too
        std::uint64_t behind_ticks = 0;  // since it was close, as far as it moved
        // Neither ends because the follower seems close: that is where a snapshot would bring it.
        std::uint32_t snapshots_failed = 0;  // in a row
        std::uint64_t unawaited_ticks = 0;   // so long nobody waits for it, since they failed
    };
    // `bytes` of the log are behind what it has.
    void review(Follower& follower, base::LogIndex base, std::uint64_t bytes) const;

    CatchUpOptions options_;
    std::map<base::NodeId, Follower> followers_;
    bool is_slowing_ = false;
    std::uint64_t allowance_ = 0;  // bytes that were granted in the last tick
    std::int64_t credit_ = 0;  // bytes that may be added before the next tick; a debt is carried on
};

}  // namespace hamster::raft
