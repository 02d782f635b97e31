// Lock time in a replica: what it learns from entries, from the leader, and from its own last run.
#include <algorithm>
#include <utility>

#include "base/log.h"
#include "meta/replica/replica_impl.h"
#include "meta/replica/time_note.h"

namespace hamster::meta {

using runtime::Task;

namespace {

// So much lock time may gain before the note is written again. A kill loses at most this.
constexpr std::uint64_t kUnnotedGainMs = 250;

}  // namespace

std::uint64_t ReplicaImpl::steady_now() { return steady_.at(control_->clock.now()); }

Task<void> ReplicaImpl::recall_time() {
    earlier_time_ = co_await read_time_note(&control_->disk, dir_);
    const bool is_foreign = earlier_time_ && earlier_time_->cluster_id() != options_.cluster.view();
    if (is_foreign) earlier_time_.reset();
}

void ReplicaImpl::note_time(const proto::Applied& state) {
    const runtime::Time now = control_->clock.now();
    stamps_.note(state.stamp_ms(), now);
    applied_lock_ms_ = state.lock_ms() == 0 ? state.stamp_ms() : state.lock_ms();
    steady_.note(applied_lock_ms_, now);
    // The note counts once the entries are applied again that it came from. Metadata that never
    // gets there went back, perhaps to undo an `accept-time`.
    if (earlier_time_ && applied_lock_ms_ >= earlier_time_->applied_ms()) {
        const runtime::Uptime uptime = control_->clock.uptime();
        const std::uint64_t proven_ms =
            time_proven_by(*earlier_time_, uptime, control_->clock.unix_ms());
        steady_.note(proven_ms, control_->clock.now());
        earlier_time_.reset();
    }
    if (state.index() >= replayed_to_) earlier_time_.reset();
    maybe_keep_time();
}

// So a node that was off learns of that time even while no command comes.
void ReplicaImpl::hear_time(const proto::RaftMessage& message) {
    const bool is_of_leader =
        message.has_append() && message.term() == driver_->core().term().value;
    if (!is_of_leader) return;
    steady_.note(std::min(message.steady_ms(), message.clock_ms()), control_->clock.now());
    maybe_keep_time();
}

void ReplicaImpl::maybe_keep_time() {
    const runtime::Time now = control_->clock.now();
    const bool has_gained = steady_.at(now) > kept_time_.at(now) + kUnnotedGainMs;
    if (!has_gained || is_keeping_time_ || earlier_time_ || !gate_.is_open()) return;
    is_keeping_time_ = true;
    runtime::spawn(control_->executor, gate_, "meta lock time", keep_time());
}

Task<void> ReplicaImpl::keep_time() {
    const runtime::Time now = control_->clock.now();
    runtime::Uptime uptime = control_->clock.uptime();  // not earlier than `now`
    proto::TimeNote note;
    note.set_cluster_id(std::string(options_.cluster.view()));
    note.set_applied_ms(applied_lock_ms_);
    note.set_steady_ms(steady_.at(now));
    note.set_boot_id(std::move(uptime.boot_id));
    note.set_uptime_ms(uptime.ms);
    kept_time_.note(note.steady_ms(), now);  // also if it fails: the stop tries again
    auto written = co_await write_time_note(&control_->disk, dir_, std::move(note));
    if (!written) {
        LOG_INFO("meta", "locks may not count the time until the next start: {}",
                 written.error().context);
    }
    is_keeping_time_ = false;
    maybe_keep_time();
}

}  // namespace hamster::meta
