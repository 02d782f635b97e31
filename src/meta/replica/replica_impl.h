// The one implementation of Replica. replica.cc proposes and reads, replica_apply.cc applies and
// flushes, replica_open.cc opens, replica_snapshot.cc sends and receives snapshots,
// replica_checkpoint.cc makes checkpoints, replica_sum.cc knows whether the state is right,
// replica_damage.cc goes on without a store that is damaged, replica_time.cc keeps lock time.
// Everything but stamp_now() and the store's snapshots belongs to the control loop.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>

#include "base/metrics.h"
#include "meta/apply/staging.h"
#include "meta/recovery/checkpoints.h"
#include "meta/replica/replica.h"
#include "meta/replica/snapshot.h"
#include "meta/replica/stamp_clock.h"
#include "meta/replica/state_sum.h"
#include "meta/replica/store_dirs.h"
#include "meta/schema/steady_time.h"
#include "runtime/sync.h"

namespace hamster::meta {

inline constexpr std::string_view kRowsDiffer =
    "its metadata is not what most others have: it gets theirs";
inline constexpr std::string_view kStoreDamaged =
    "its metadata store is damaged: it gets the metadata anew from the others";

class ReplicaImpl final : public Replica, public raft::Transport, public raft::StateMachine {
  public:
    ReplicaImpl(runtime::World* control, std::string dir, GroupOptions options,
                base::Metrics* metrics, StoreDir place, std::unique_ptr<kv::Store> store);

    // Takes part with `log`, whose node is options.self. Once, before all else.
    runtime::Task<Result<void>> start(std::unique_ptr<raft::Log> log, raft::Applied applied,
                                      base::Metrics* metrics);
    // Before start(): the store stands in for a damaged one, and the others have the rows.
    // `stamp_ms`: the last cluster time that is known.
    void do_without_rows(const Error& damage, std::uint64_t stamp_ms);
    // A lone voter: waits until everything in its log is applied.
    runtime::Task<Result<void>> lead_alone();
    runtime::Task<Result<void>> found(proto::ClusterInfo info);
    [[nodiscard]] const base::NodeId& self() const { return options_.self; }
    // Gives up a group that could not be opened.
    runtime::Task<void> give_up();

    runtime::Task<Result<proto::Answer>> propose(proto::Command command) override;
    runtime::Task<Result<View>> view() override;
    std::uint64_t stamp_now() override;
    std::uint64_t clocks_now() override;
    std::uint64_t steady_now() override;
    runtime::Task<void> stop() override;

    void receive(const proto::RaftMessage& message) override;
    runtime::Task<Result<std::string>> serve(base::NodeId from, Ask what,
                                             std::string payload) override;
    View here() override { return View(snapshot()); }
    [[nodiscard]] std::uint64_t master_key_changes() const override { return master_key_changes_; }
    [[nodiscard]] std::uint64_t last_stamp() const override { return stamps_.last(); }
    void watch(std::function<void()> changed) override { changed_ = std::move(changed); }
    void watch_identities(std::function<void()> changed) override {
        identities_changed_ = std::move(changed);
    }
    [[nodiscard]] std::uint32_t level() const override { return level_; }
    [[nodiscard]] std::optional<Summed> sum() const override;
    [[nodiscard]] std::optional<std::uint64_t> sum_after(raft::LogIndex index) const override;
    [[nodiscard]] raft::LogIndex copied() const override { return copied_; }
    [[nodiscard]] raft::LogIndex agreed() const override { return agreed_; }
    void note_agreed(raft::LogIndex index) override;
    void doubt(raft::LogIndex index) override;
    [[nodiscard]] bool is_in_doubt() const override { return is_in_doubt_; }
    [[nodiscard]] std::string_view reason_for_doubt() const override { return reason_for_doubt_; }
    void send_state(base::NodeId to, raft::LogIndex from) override;
    void end_waiting() override;
    runtime::Task<Result<CheckpointInfo>> back_up(std::string path) override;
    [[nodiscard]] const raft::Driver& driver() const override { return *driver_; }
    runtime::Task<Result<void>> change_members(raft::Members next) override;
    Result<void> transfer(base::NodeId to) override { return driver_->transfer(to); }
    void set_floor(base::LogIndex index) override { driver_->set_floor(index); }

  private:
    // raft::Transport
    void send(proto::RaftMessage message) override;
    void send_snapshot(const base::NodeId& to) override;
    [[nodiscard]] bool reaches(const base::NodeId& node) const override {
        return options_.wire != nullptr && options_.wire->is_up(node);
    }
    // raft::StateMachine
    Result<void> apply(const std::vector<proto::Entry>& entries,
                       const std::vector<bool>& wanted) override;
    runtime::Task<Result<void>> install() override;

    runtime::Task<Result<proto::Answer>> propose_counted(proto::Command command);
    runtime::Task<Result<proto::Answer>> propose_until_known(proto::Command command);
    runtime::Task<Result<proto::Answer>> attempt(proto::Command* command);
    runtime::Task<Result<proto::Answer>> propose_as_leader(proto::Command* command);
    runtime::Task<Result<proto::Answer>> propose_elsewhere(base::NodeId leader, std::string bytes);
    // A proposal that another node has; waits for the answer, or for another leader.
    struct Forwarded {
        base::NodeId leader;
        std::optional<Result<std::string>> reply;
        runtime::Event done;
    };
    runtime::Task<void> forward(std::shared_ptr<Forwarded> forwarded, std::string bytes);
    void on_standing();
    using Rows = std::shared_ptr<const kv::Snapshot>;
    runtime::Task<Result<Rows>> confirmed_rows();
    [[nodiscard]] std::optional<Error> obstacle() const;
    // What not all members could apply.
    [[nodiscard]] std::optional<Error> obstacle_in(const proto::Command& command) const;
    std::uint64_t next_stamp();
    void note_time(const proto::Applied& state);  // of what is applied now
    void note_clock();
    runtime::Task<void> recall_time();
    void hear_time(const proto::RaftMessage& message);
    void maybe_keep_time();
    runtime::Task<void> keep_time();

    Result<proto::Answer> apply_entry(Staging& staging, const proto::Entry& entry);
    void note_applied(const proto::Entry& entry);
    void note_members();
    void maybe_flush();
    runtime::Task<void> flush();
    std::shared_ptr<kv::Store> store() const;
    std::shared_ptr<const kv::Snapshot> snapshot() const;
    void tell_contradictions();
    void stop_before(const Error& error, Staging& staging);

    // What the store says about itself, at the start.
    Result<void> recall_state();
    // Counts the rows of a store that does not know its sum, while commands go on.
    Result<void> begin_sum(bool is_copy);
    runtime::Task<void> count_rows(std::shared_ptr<kv::Store> store, Rows rows);
    runtime::Task<void> stream_state(base::NodeId to);
    runtime::Task<void> note_doubt();
    // As note_doubt() left it.
    runtime::Task<std::string_view> noted_reason();
    runtime::Task<Result<void>> forget_doubt();
    void fail_store(const Error& error);
    void begin_doubt(std::string_view reason);

    // Damage that a reader met: this replica gets the rows from the others, once another one leads.
    void review_store();
    // This replica cannot go on with its store. False: not because of damage, or nobody else votes.
    bool gives_up_store(const Error& error);
    [[nodiscard]] bool others_vote() const;
    void make_way();
    // Before the log loses anything. Any applied entry will do.
    runtime::Task<Result<void>> note_footing();

    // Where nobody else votes.
    void maybe_checkpoint(std::uint64_t stamp_ms);
    runtime::Task<void> checkpoint(OutgoingSnapshot from);
    // nullopt: the log is not kept for checkpoints.
    runtime::Task<std::optional<raft::Tail>> log_to_keep(raft::Tail flushed);
    runtime::Task<Result<CheckpointInfo>> write_backup(std::string path);
    void suspect_store(const Error& error);
    runtime::Task<void> note_suspicion();

    runtime::Task<void> stream_snapshot(base::NodeId to);
    runtime::Task<Result<raft::LogIndex>> stream_parts(base::NodeId to);
    runtime::Task<Result<proto::SnapshotReply>> send_part(base::NodeId to,
                                                          proto::SnapshotPart part);
    runtime::Task<Result<std::string>> receive_part(proto::SnapshotPart part);
    runtime::Task<Result<bool>> prepare_incoming(const proto::SnapshotPart* part);
    runtime::Task<Result<void>> finish_incoming();
    runtime::Task<void> drop_incoming();
    runtime::Task<void> tidy_stores();

    runtime::World* control_;
    const std::string dir_;
    GroupOptions options_;
    StoreDir place_;
    mutable std::mutex store_mutex_;  // guards the pointer alone
    std::shared_ptr<kv::Store> store_;
    std::unique_ptr<raft::Driver> driver_;
    base::Counter& commits_;
    base::Histogram& commit_seconds_;
    base::Gauge& queue_;
    base::Gauge& log_bytes_;

    std::atomic<bool> is_alone_{false};  // a read needs nobody's confirmation
    StampClock stamps_;
    SteadyTime steady_;
    SteadyTime kept_time_;  // as the file has it
    bool is_keeping_time_ = false;
    std::uint64_t applied_lock_ms_ = 0;
    std::optional<proto::TimeNote> earlier_time_;  // of the last run, until it is judged
    std::atomic<std::int64_t> clock_ahead_ms_{0};  // of cluster time, against Clock::now()
    // By age: they are woken in this order.
    std::map<std::uint64_t, std::shared_ptr<Forwarded>> forwarded_;
    std::uint64_t next_forwarded_ = 0;
    base::NodeId led_by_;
    base::Term proven_term_;  // of the last command applied: its leader had rows
    std::map<std::uint64_t, proto::Answer> answers_;  // by index: of proposals that wait
    raft::Tail applied_;
    std::uint64_t replayed_to_ = 0;  // the last entry in the log when it was opened
    runtime::Semaphore slots_;
    std::uint64_t unflushed_bytes_ = 0;  // of the log, since the last flush began
    bool flushing_ = false;
    bool store_failed_ = false;  // what the store holds is in doubt: it is not flushed any more
    std::uint64_t contradictions_ = 0;  // that were told of
    std::string contradiction_;         // the last of them
    std::uint32_t level_ = kFirstLevel;
    std::atomic<bool> is_closing_{false};
    SumHistory sums_;
    raft::LogIndex copied_;
    raft::LogIndex agreed_;
    bool is_in_doubt_ = false;
    std::string_view reason_for_doubt_;  // a literal
    bool lacks_rows_ = false;            // store_ stands in for a damaged one
    runtime::Time next_review_;          // of a store that is damaged, at the earliest
    runtime::Semaphore footing_{1};      // one writes it at a time
    std::function<void()> changed_;
    bool is_changed_ = false;
    std::function<void()> identities_changed_;
    bool are_identities_changed_ = false;
    bool is_master_key_changed_ = false;
    std::atomic<std::uint64_t> master_key_changes_ = 0;
    bool is_ending_ = false;

    std::optional<Checkpoints> checkpoints_;
    std::map<base::NodeId, OutgoingSnapshot> outgoing_;  // kept so that a transfer can go on
    // A replica in doubt, which is sent the state beside its log.
    struct Asker {
        runtime::Time asked;  // the last time
        bool is_served = false;
        runtime::Time next;  // it gets another one then, at the earliest
        runtime::Micros gap{0};
    };
    std::map<base::NodeId, Asker> askers_;
    std::unique_ptr<IncomingSnapshot> incoming_;
    std::weak_ptr<kv::Store> replaced_;  // by a snapshot; readers may still have it
    bool receiving_ = false;
    runtime::Gate gate_;
};

}  // namespace hamster::meta
