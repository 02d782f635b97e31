// Runs a core (raft/core.h): its log and vote on the disk, its messages on a transport, its entries
// to a state machine. Belongs to the control loop; all calls are made there.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/metrics.h"
#include "raft/core.h"
#include "raft/driver/catch_up.h"
#include "raft/driver/change_watch.h"
#include "raft/driver/entry_cache.h"
#include "raft/driver/fitness.h"
#include "raft/driver/later_call.h"
#include "raft/driver/messenger.h"
#include "raft/driver/waiters.h"
#include "raft/driver/write_queue.h"
#include "raft/log.h"
#include "runtime/sync.h"
#include "runtime/world.h"

namespace hamster::raft {

class StateMachine {
  public:
    virtual ~StateMachine() = default;
    // Committed entries, contiguous, in order, each once. For those in `wanted` a proposer of this
    // node waits: it looks for its answer when it resumes. An error ends this node's part, unless
    // the state was given up (distrust_state), or it is kConflict: ask again with the same ones.
    // kNoSpace: the same, but nobody is to wait for it any longer.
    // Answers how many it has applied. Fewer than all: it waits for its disk, and is not asked
    // again before it calls Driver::resume_apply().
    virtual Result<std::size_t> apply(const std::vector<proto::Entry>& entries,
                                      const std::vector<bool>& wanted) = 0;
    // Puts the snapshot that was received in place of the state, durably and at once: a crash
    // leaves the one or the other. kNoSpace: the state is as it was. Any other error ends this
    // node's part.
    virtual runtime::Task<Result<void>> install() = 0;
};

struct DriverOptions {
    Options core;
    runtime::Micros tick{50'000};
    std::uint64_t cache_bytes = 32ULL << 20;    // of entries, for followers that keep up
    std::uint64_t message_bytes = 256 << 10;    // of entries in one append, at least one entry
    std::uint64_t long_entry_bytes = 16 << 10;  // such an entry takes long to apply
    std::size_t max_waiting = 4096;             // proposals and reads under way
    CatchUpOptions catch_up;
    // Role, term, leader or members changed. May look, must not call anything that acts; may be
    // empty.
    std::function<void()> on_change;
};

// A leader applies so many entries in one turn of the loop: about as long as a write to a fast disk
// takes. Then their answers leave, and the disk gets its next work.
inline constexpr std::size_t kEntriesPerTurn = 12;

// Ticks that a read waits for its confirmation.
inline std::uint64_t read_patience(const Options& core) {
    return static_cast<std::uint64_t>(2 * core.election_ticks);
}

// What the state machine has durably, and the membership then. A newcomer has neither: it waits for
// somebody who knows it.
struct Applied {
    Tail at;
    Members members;
    // A snapshot was installed and nothing flushed since: the log may be older than the state.
    bool is_installed = false;
    // As Driver::distrust_state() says; not of a lone voter.
    bool is_distrusted = false;
};

class Driver {
  public:
    // Takes an open log. What it holds behind `applied` is applied as it turns out committed.
    Driver(runtime::World* world, DriverOptions options, std::unique_ptr<Log> log,
           Transport* transport, StateMachine* machine, base::Metrics* metrics);
    Driver(const Driver&) = delete;
    Driver& operator=(const Driver&) = delete;

    // Reads what the log holds behind `applied` and begins to take part. Once, before all else.
    runtime::Task<Result<void>> start(Applied applied);
    // Later calls answer kUnavailable, waiting ones kUnknownOutcome or kUnavailable.
    runtime::Task<void> stop();
    // Before stop(), which may have to wait for install(): that one does not wait for space on the
    // disk any more. If its state is in place already, the next start does the rest, and this node
    // takes no part until then.
    void end_waiting() { is_ending_ = true; }

    // To be awaited before a proposal of so many bytes is made: while a voter could not catch up
    // otherwise, writers get their turns one by one. kUnavailable: that would take seconds.
    runtime::Task<Result<void>> wait_for_followers(std::uint64_t bytes);
    // Waits until the entry is applied here. kUnavailable: this node does not lead (or is not
    // ready, or has too much under way), nothing was proposed. kUnknownOutcome: it may be committed
    // or not; the term changed, or the disk failed. kNoSpace: a lone voter's disk is full, nothing
    // was proposed.
    runtime::Task<Result<Tail>> propose(std::string command);
    // Waits until all that was acknowledged anywhere before the call is applied here. kUnavailable
    // when that cannot be confirmed in time (ReadBarriers::tick). The leader may be asked a moment
    // later: `before_asking` is called then, and what was acknowledged before that is applied, too.
    runtime::Task<Result<void>> read_barrier(std::function<void()> before_asking = {});
    // As Core's; waits until it is applied here.
    runtime::Task<Result<void>> change_members(Members next);
    Result<void> transfer(const NodeId& to);
    void set_floor(LogIndex index) { core_->set_floor(index); }
    // As Core's. False: not now, nothing has changed.
    bool come_back(Term term, LogIndex needed);
    void keep(Position committed) { core_->keep(committed); }
    // Of a committed entry. 0: it is not kept any more, or cannot be read.
    runtime::Task<std::uint64_t> chain_at(LogIndex index);
    // To a voter that keeps up and is not among the `unfit`, each time to the next one: who is in
    // doubt does not take over, and does not say so. Zero: there is none, or one is about to.
    NodeId hand_over(const std::set<NodeId>& unfit);

    // From the transport.
    void receive(const proto::RaftMessage& message);
    // The entries behind `index` are kept for it. False: it does not need them, its log goes on.
    bool snapshot_began(const NodeId& to, LogIndex index);
    void snapshot_sent(const NodeId& to, LogIndex index, bool installed);

    // A snapshot up to `at` was received whole. False: not needed any more; the sender is told that
    // all is well either way. kUnavailable, kNoSpace: not now; nothing has changed.
    runtime::Task<Result<bool>> install(Tail at, Members members);
    // The state machine is durable up to `at`: the log may lose what is before it, as far as no
    // follower needs it. `keep`: what is behind this entry stays on the disk all the same; an empty
    // one: everything does.
    runtime::Task<Result<void>> flushed(Tail at, std::optional<Tail> keep = std::nullopt);
    [[nodiscard]] const Log& log() const { return *log_; }

    // For the cluster time, which it learns from the messages.
    [[nodiscard]] Messenger& messenger() { return messenger_; }
    // Leads as the only voter, and all that was ever acknowledged is applied: a read needs no
    // barrier.
    [[nodiscard]] bool is_alone() const;

    // For people, while core() knows no leader: what is in the way, as far as this node can tell.
    [[nodiscard]] Error why_no_leader() const { return messenger_.why_no_leader(); }

    // Whether its disk or its store is full, or its state distrusted.
    [[nodiscard]] const Fitness& fitness() const { return fitness_; }
    // With a dying disk this node lets the others campaign first. Once has_begun().
    void set_disk_degraded(bool is_degraded) { fitness_.set_degraded(core_.get(), is_degraded); }

    // From here on there is a core().
    [[nodiscard]] bool has_begun() const { return core_ != nullptr; }
    [[nodiscard]] const Core& core() const { return *core_; }
    [[nodiscard]] LogIndex applied() const { return applied_; }
    // See StateMachine::apply().
    void resume_apply();
    // The state is not what the entries make of it. Nothing more is applied, until install() has
    // put another one in its place. It votes, and its log goes on. It leads only when nobody else
    // does for long, since it may have the longest log: then it takes no proposals and hands over.
    void distrust_state();
    // Something has failed for good: this node takes no part until the next start.
    void give_up(const Error& error);
    // Why this node takes no part any more.
    [[nodiscard]] const std::optional<Error>& failure() const { return failed_; }

  private:
    runtime::Task<Result<void>> replace(Tail at, Members members);
    runtime::Task<Result<bool>> replace_state(Tail at);
    runtime::Task<void> tick_loop();
    runtime::Task<void> write_loop();
    runtime::Task<Result<void>> perform(Write* write);
    bool give_way(Write* write);
    runtime::Task<Result<Tail>> wait_for(Position at);

    // Takes what the core wants done and does what needs no waiting.
    void pump();
    runtime::Task<void> send_backlog(Send send);
    void apply_committed();
    [[nodiscard]] bool is_log_far_ahead() const;
    runtime::Task<void> tell_commit(LogIndex index);

    runtime::World* world_;
    DriverOptions options_;
    std::unique_ptr<Log> log_;
    Transport* transport_;
    StateMachine* machine_;
    base::Counter& elections_;
    base::Gauge& is_leader_;

    std::unique_ptr<Core> core_;
    LogIndex applied_;
    LogIndex told_;  // tell_commit() is done up to here
    Term led_term_;  // proposals under way are of this term
    EntryCache cache_;
    Messenger messenger_;
    WriteQueue writes_;
    runtime::Signal write_queued_;
    runtime::Time write_began_;  // while writing_
    CatchUp catch_up_;
    WriterQueue writers_;
    Proposals proposals_;
    ReadBarriers reads_;
    Fitness fitness_;
    ChangeWatch changes_;
    std::optional<Error> failed_;
    bool is_ending_ = false;  // install() does not wait for space any more
    bool stopping_ = false;
    bool writing_ = false;
    bool is_telling_ = false;  // tell_commit() runs
    NodeId heir_;              // the last one that hand_over() tried
    bool installing_ = false;  // deaf and dumb meanwhile
    runtime::Signal writes_done_;
    runtime::Gate gate_;
    LaterCall next_pump_{[this] { pump(); }};
};

}  // namespace hamster::raft
