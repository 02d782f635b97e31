// What committed entries do to the store, and when the store reaches the disk.
#include <algorithm>
#include <utility>

#include "base/assert.h"
#include "base/log.h"
#include "base/planted.h"
#include "meta/apply/apply.h"
#include "meta/replica/replica_impl.h"
#include "meta/view/view.h"

namespace hamster::meta {

using proto::Answer;
using proto::Command;
using proto::Entry;
using runtime::Task;

namespace {

// A store that could not be flushed takes no more writes. On a disk that has just been filled, the
// node's reserve gives room within a moment.
Task<void> wait_for_room(runtime::World* control) {
    constexpr std::uint64_t kRoomBytes = 1U << 20U;
    constexpr int kLooks = 20;
    for (int i = 0; i < kLooks; ++i) {
        const auto space = control->disk.space();
        if (!space || space->free_bytes >= kRoomBytes) co_return;
        co_await control->clock.sleep(std::chrono::milliseconds(50));
    }
}

bool changes_members(const Command& command) {
    return command.has_found_trust() || command.has_put_token() || command.has_admit_node() ||
           command.has_update_node() || command.has_readmit_node() || command.has_set_leaving() ||
           command.has_remove_node() || command.has_raise_level() || command.has_begin_rotation() ||
           command.has_advance_rotation() || command.has_reseal_secrets();
}

bool changes_identities(const Command& command) {
    return command.has_put_user() || command.has_delete_user() || command.has_put_credential() ||
           command.has_delete_credential() || command.has_change_access();
}

}  // namespace

Result<Answer> ReplicaImpl::apply_entry(Staging& staging, const Entry& entry) {
    if (entry.kind() == Entry::CONFIGURATION) {
        is_changed_ = true;
        // Soon in the store: whether a damaged log may be given up depends on who else votes.
        unflushed_bytes_ = std::max(unflushed_bytes_, options_.flush_after_bytes);
    }
    const bool is_replayed = entry.index() <= replayed_to_;
    const auto look = [this, is_replayed](Command& command) {
        is_changed_ |= changes_members(command);
        are_identities_changed_ |= changes_identities(command);
        is_master_key_changed_ |= command.has_put_master_key();
        const bool forgets = is_replayed && base::planted(base::Bug::kDeleteForgotten);
        if (forgets && command.has_delete_object()) command.mutable_drop_garbage();
        const bool differs =
            base::planted(base::Bug::kReplicaDiffers) && makes_other_rows(options_.self);
        if (differs && command.has_put_object()) {
            command.mutable_put_object()->mutable_version()->set_owner(std::string(kOtherOwner));
        }
    };
    TRY_ASSIGN(auto answer, meta::apply_entry(staging, entry, look));
    TRY_ASSIGN(const proto::Applied state, applied(staging));
    if (is_summed(state)) sums_.note({entry.index()}, state.own().sum());
    return answer;
}

// All of them become one batch of the store, or a few when they are large.
Result<void> ReplicaImpl::apply(const std::vector<Entry>& entries,
                                const std::vector<bool>& wanted) {
    HAMSTER_ASSERT(entries.size() == wanted.size());
    const std::shared_ptr<kv::Store> store = this->store();
    Staging staging(*store, options_.level);
    for (std::size_t i = 0; i < entries.size(); ++i) {
        auto answer = apply_entry(staging, entries[i]);
        if (!answer && answer.error().code == Code::kUnsupported) {
            stop_before(answer.error(), staging);
            return std::unexpected(std::move(answer).error());
        }
        auto room = answer ? staging.write_if_large() : Result<void>{};
        if (!answer || !room) {
            fail_store(answer ? room.error() : answer.error());
            return std::unexpected(answer ? room.error() : answer.error());
        }
        if (wanted[i]) answers_[entries[i].index()] = std::move(*answer);
    }
    if (auto written = staging.write(); !written) {
        fail_store(written.error());
        return written;
    }
    if (std::exchange(is_master_key_changed_, false)) ++master_key_changes_;
    for (const Entry& entry : entries) note_applied(entry);
    commits_.add(entries.size());
    auto state = applied(*store);
    if (state) note_time(*state);
    if (state && state->contradictions() != contradictions_) tell_contradictions();
    maybe_flush();
    if (state) maybe_checkpoint(state->stamp_ms());
    if (std::exchange(is_changed_, false)) note_members();
    if (std::exchange(are_identities_changed_, false) && identities_changed_) identities_changed_();
    return {};
}

void ReplicaImpl::note_members() {
    if (const auto level = View(snapshot()).level()) level_ = std::max(level_, level->level());
    if (changed_) changed_();
}

// An alarm in `status` as well. Who meets the same one again and again is told of once.
void ReplicaImpl::tell_contradictions() {
    const auto met = View(snapshot()).contradictions();
    if (!met) return;
    contradictions_ = met->count;
    if (std::exchange(contradiction_, met->last.detail()) == met->last.detail()) return;
    LOG_ERROR("meta", "entry {} was refused, everything else goes on: {}", met->last.index(),
              met->last.detail());
}

// The store is good up to the entry before it, and stays so for a release that can go on.
void ReplicaImpl::stop_before(const Error& error, Staging& staging) {
    LOG_ERROR("meta", "{}", error.context);
    if (auto written = staging.write(); !written) fail_store(written.error());
}

// What the store holds is in doubt from here on.
void ReplicaImpl::fail_store(const Error& error) {
    store_failed_ = true;
    if (gives_up_store(error)) return;
    LOG_ERROR("meta", "no more writes until the next start: {}", error.context);
    suspect_store(error);
}

void ReplicaImpl::note_applied(const Entry& entry) {
    applied_ = {{entry.index()}, {entry.term()}, entry.chain()};
    if (entry.kind() == Entry::COMMAND) proven_term_ = applied_.term;
    unflushed_bytes_ += entry.payload().size();
    log_bytes_.set(static_cast<std::int64_t>(unflushed_bytes_));
}

void ReplicaImpl::maybe_flush() {
    if (flushing_ || unflushed_bytes_ < options_.flush_after_bytes || !gate_.is_open()) return;
    flushing_ = true;
    runtime::spawn(control_->executor, gate_, "meta flush", flush());
}

// The log may lose what the store has on its disk, and nothing else.
Task<void> ReplicaImpl::flush() {
    HAMSTER_ASSERT(flushing_);
    co_await runtime::yield();  // the driver takes note of what was applied first
    if (options_.make_room) co_await wait_for_room(control_);
    const raft::Tail flushed = applied_;
    const std::shared_ptr<kv::Store> store = this->store();
    unflushed_bytes_ = 0;
    if (base::planted(base::Bug::kDropBeforeFlush)) (void)co_await driver_->flushed(flushed);
    auto done = co_await store->flush();
    if (done) done = co_await note_footing();
    const bool is_failed = !done && done.error().code != Code::kNoSpace;
    if (is_failed && (store != this->store() || gives_up_store(done.error()))) {
        flushing_ = false;  // another store has taken its place, or will
        co_return;
    }
    const std::optional<raft::Tail> keep = co_await log_to_keep(flushed);
    const bool is_current = store == this->store();
    if (done && is_current && !driver_->failure()) {
        done = co_await driver_->flushed(flushed, keep);
        // Nobody can go on behind these any more, and each keeps old rows on the disk.
        const raft::LogIndex base = driver_->core().log().base().index;
        std::erase_if(outgoing_, [&](const auto& kept) { return kept.second.at.index < base; });
    } else if (!done && done.error().code != Code::kNoSpace) {
        store_failed_ = true;
        suspect_store(done.error());
    }
    flushing_ = false;
    if (done) co_return;
    // A full disk: the log keeps what it has, and the next flush comes after as many bytes again.
    if (done.error().code == Code::kNoSpace) {
        LOG_WARN("meta", "the store was not flushed: {}", done.error().context);
    } else {
        driver_->give_up(done.error());
    }
}

}  // namespace hamster::meta
