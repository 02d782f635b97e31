// Callers that wait for the driver: for their proposal, for a read barrier, or for their turn to
// write. Each waiter lives in the frame of its caller, and gets exactly one answer. Control loop.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "base/result.h"
#include "raft/core.h"
#include "raft/driver/catch_up.h"
#include "runtime/sync.h"

namespace hamster::raft {

class Proposals {
  public:
    struct Waiter {
        Term term;  // of the entry
        std::optional<Result<void>> outcome;
        runtime::Event done;
    };

    void add(LogIndex index, Waiter* waiter);
    [[nodiscard]] std::size_t size() const { return waiters_.size(); }
    // Whether a caller on this node waits for exactly this entry.
    [[nodiscard]] bool is_awaited(const proto::Entry& entry) const;
    // A waiter is answered by its own entry, index and term, or told that the outcome is unknown.
    void answer(const std::vector<proto::Entry>& applied);
    // Those that stand at `from` or behind it.
    void give_up(const Error& error, LogIndex from = {});

  private:
    std::map<LogIndex, Waiter*> waiters_;
};

class ReadBarriers {
  public:
    struct Waiter {
        std::optional<LogIndex> index;  // once confirmed
        std::uint64_t ticks = 0;        // since it was asked
        std::optional<Result<void>> outcome;
        runtime::Event done;
    };
    // The outcome of a read that was refused, or has waited too long.
    static Error not_confirmed();

    // Ids begin anywhere: a late answer to an earlier life of this node must not confirm a read of
    // this one.
    explicit ReadBarriers(std::uint64_t first_id) : next_id_(first_id) {}

    // The id of the read.
    std::uint64_t add(Waiter* waiter);
    [[nodiscard]] std::size_t size() const { return waiters_.size(); }
    // What the core says about one of them.
    void note(const Read& read);
    // Answers those that are confirmed and applied.
    void answer(LogIndex applied);
    // A tick has passed. Gives up those that have waited for more than `most_ticks`.
    void tick(std::uint64_t most_ticks);
    void give_up(const Error& error);

  private:
    std::map<std::uint64_t, Waiter*> waiters_;
    std::uint64_t next_id_;
};

// The error of a writer that is refused. It should ask again, but not at once.
inline constexpr std::string_view kWritersWait = "writers wait until a node has caught up";

// Writers that are slowed down so that a follower can catch up, in the order in which they came.
class WriterQueue {
  public:
    explicit WriterQueue(CatchUp* catch_up) : catch_up_(catch_up) {}

    // kUnavailable, with kWritersWait: the turn would come too late.
    runtime::Task<Result<void>> wait_for_turn(std::uint64_t bytes);
    // A node that does not lead lets all of them in: they get their error when they propose.
    void let_in(bool leads);

  private:
    struct Waiter {
        std::uint64_t bytes = 0;
        runtime::Event done;
    };

    CatchUp* catch_up_;
    std::deque<Waiter*> waiters_;
    std::uint64_t bytes_ = 0;  // of all waiters
};

}  // namespace hamster::raft
