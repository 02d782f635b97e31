// The two times of a replica: cluster time, which stamps commands (stamp_clock.h), and lock time,
// by which object locks end (steady_time.h). Both are learnt from applied entries and from the
// leader, and lock time also from the last run (time_note.h). Stamps and lock time never go back.
// Control loop; the const methods on any thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>

#include "meta/replica/replica_context.h"
#include "meta/replica/stamp_clock.h"
#include "meta/schema/steady_time.h"
#include "proto/raft.pb.h"

namespace hamster::meta {

class ReplicaClock {
  public:
    explicit ReplicaClock(ReplicaContext* context) : context_(context) {}

    // These as in Group and Replica.
    [[nodiscard]] std::uint64_t stamp_now() const;
    [[nodiscard]] std::uint64_t clocks_now() const;
    [[nodiscard]] std::uint64_t date_now() const;
    [[nodiscard]] std::uint64_t retention_now() const;
    [[nodiscard]] std::uint64_t last_stamp() const { return stamps_.last(); }
    [[nodiscard]] std::uint64_t lock_time_now() const;
    // Lock time plus the offset of dates, as commands, heartbeats and the note carry it.
    [[nodiscard]] std::uint64_t steady_now() const { return steady_.at(context_->now()); }
    // For the command that the leader appends next.
    std::uint64_t next_stamp();

    // At the start: reads what the last run wrote down.
    runtime::Task<void> recall();
    // At the start, without a store: the last cluster time that is known.
    void note_stamp(std::uint64_t stamp_ms) { stamps_.note(stamp_ms, context_->now()); }
    // `state`: of what is applied now.
    void note_applied(const proto::Applied& state);
    // Takes over the driver's cluster time.
    void note_cluster_time();
    void hear(const proto::RaftMessage& message);
    // At the stop, when the gate is closed: writes lock time down.
    runtime::Task<void> save_at_stop();

  private:
    // The stamp that belongs to a reading of the clocks.
    [[nodiscard]] std::uint64_t as_stamp(std::uint64_t clock_ms) const;
    void maybe_save();
    runtime::Task<void> save();

    ReplicaContext* context_;
    StampClock stamps_;
    std::atomic<std::uint64_t> date_offset_ms_{0};  // as in DateMap
    std::atomic<std::int64_t> clock_ahead_ms_{0};   // of cluster time, against Clock::now()
    SteadyTime steady_;
    SteadyTime saved_;  // as the file has it
    bool is_saving_ = false;
    std::uint64_t applied_lock_ms_ = 0;
    std::optional<proto::TimeNote> earlier_;  // of the last run, until it is judged
};

}  // namespace hamster::meta
