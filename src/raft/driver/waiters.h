// Callers that wait for the driver: for their proposal, for a read barrier, or for their turn to
// write. Each waiter lives in the frame of its caller, and gets exactly one answer. Control loop.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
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

// Reads share questions to the core. A question answers only for the reads that waited when it was
// asked. Who comes while one is under way waits for the next, at most until the next tick: a
// question may get lost.
class ReadBarriers {
  public:
    struct Waiter {
        std::function<void()> before_asking;    // may be empty
        std::optional<std::uint64_t> question;  // its id, once it is asked
        NodeId asked;                           // who was to answer it; zero: nobody led
        std::optional<LogIndex> index;          // once confirmed
        std::uint64_t ticks = 0;                // since it came, was asked again, or was confirmed
        int repeats = 0;
        std::optional<Result<void>> outcome;
        runtime::Event done;
    };
    // The outcome of a read that was refused, or has waited too long.
    static Error not_confirmed();

    // Ids begin anywhere: a late answer to an earlier life of this node must not confirm a read of
    // this one.
    explicit ReadBarriers(std::uint64_t first_id) : next_id_(first_id) {}

    void add(Waiter* waiter) { waiters_.push_back(waiter); }
    [[nodiscard]] std::size_t size() const { return waiters_.size(); }
    // Whether reads wait for a question, and none is under way.
    [[nodiscard]] bool is_question_due() const {
        return !under_way_ && !waiters_.empty() && !waiters_.back()->question;
    }
    // The id of the question that is due. It is to be asked at once.
    std::uint64_t begin_question(const NodeId& leader);
    // What the core says about a question.
    void note(const Read& read);
    // Answers those that are confirmed and applied.
    void answer(LogIndex applied);
    // A tick has passed. Gives up those that have waited for more than `most_ticks`. But who waits
    // for `far_leader` stays a few times, since the links may be slow. Returns their questions:
    // these are to be asked again, and the first answer counts.
    std::set<std::uint64_t> tick(std::uint64_t most_ticks, const NodeId& far_leader);
    void give_up(const Error& error);

  private:
    void dismiss_answered();

    std::vector<Waiter*> waiters_;  // in the order in which they came
    std::uint64_t next_id_;
    std::optional<std::uint64_t> under_way_;  // the question that the next one waits for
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
