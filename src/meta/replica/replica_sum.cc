// Whether the state of this replica is what the others have, and what becomes of one that is not.
#include <algorithm>
#include <utility>

#include "base/assert.h"
#include "base/log.h"
#include "meta/apply/apply.h"
#include "meta/replica/group_files.h"
#include "meta/replica/replica_impl.h"
#include "meta/schema/keyspace.h"

namespace hamster::meta {

using raft::LogIndex;
using runtime::Task;

namespace {

constexpr std::string_view kDoubtFile = "/in-doubt";  // beside the log, while another state is due
// What it says, else nothing. One byte: earlier releases do not start with more.
constexpr std::string_view kDamageMark = "d";

// From one state for a replica to the next, twice as long each time: a disk that damages them all
// is not to keep the leader busy.
constexpr runtime::Micros kFirstGap = std::chrono::seconds(5);
constexpr runtime::Micros kLongestGap = std::chrono::hours(1);

// Between two entries: nothing is staged then.
Result<void> put_applied(kv::Store& store, const proto::Applied& state) {
    const auto batch = store.batch();
    batch->put(system_row("applied"), state.SerializeAsString());
    return store.write(*batch);
}

}  // namespace

// ---- the sum --------------------------------------------------------------------------------

// An older release does not keep it. What changes from here on is summed in the store; what is
// there already is counted beside that, and added. `is_copy`: the rows have just come from another
// replica.
Result<void> ReplicaImpl::begin_sum(bool is_copy) {
    const std::shared_ptr<kv::Store> store = this->store();
    sums_.clear();
    if (options_.level == kFirstLevel) return {};
    TRY_ASSIGN(proto::Applied state, applied(*store));
    proto::Applied::Own& own = *state.mutable_own();
    const bool is_known = is_summed(state);
    if (is_known) sums_.note({state.index()}, own.sum());
    if (is_copy) own.set_copied_index(state.index());
    if (!is_known) {
        own.set_sum(0);
        own.set_summed_index(state.index());
        own.set_is_sum_partial(true);
    }
    copied_ = LogIndex{own.copied_index()};
    agreed_ = LogIndex{own.agreed_index()};
    if (is_known && !is_copy) return {};
    TRY(put_applied(*store, state));
    if (is_known) return {};
    runtime::spawn(control_->executor, gate_, "meta sum", count_rows(store, store->snapshot()));
    return {};
}

Task<void> ReplicaImpl::count_rows(std::shared_ptr<kv::Store> store, Rows rows) {
    auto counted = co_await runtime::run_blocking(
        &control_->pool, [this, rows] { return sum_of_rows(*rows, is_closing_); },
        runtime::WorkKind::kBackground);
    rows.reset();
    if (is_closing_ || store != this->store()) co_return;
    auto state = applied(*store);
    if (!counted || !state) {
        LOG_WARN("meta", "the rows were not counted: {}",
                 (counted ? state.error() : counted.error()).context);
        co_return;
    }
    proto::Applied::Own& own = *state->mutable_own();
    own.set_sum(own.sum() + *counted);
    own.set_is_sum_partial(false);
    if (auto written = put_applied(*store, *state); !written) fail_store(written.error());
    sums_.note({state->index()}, own.sum());
}

void ReplicaImpl::note_agreed(LogIndex index) {
    if (index <= agreed_ || is_in_doubt_ || store_failed_) return;
    agreed_ = index;
    const std::shared_ptr<kv::Store> store = this->store();
    auto state = applied(*store);
    if (state) state->mutable_own()->set_agreed_index(index.value);
    const Result<void> written =
        state ? put_applied(*store, *state) : std::unexpected(state.error());
    if (!written) fail_store(written.error());
}

std::optional<Replica::Summed> ReplicaImpl::sum() const {
    const auto sum = sum_after(applied_.index);
    if (!sum || is_in_doubt_) return std::nullopt;
    return Summed{applied_.index, *sum};
}

std::optional<std::uint64_t> ReplicaImpl::sum_after(LogIndex index) const {
    return sums_.after(index);
}

// ---- doubt ----------------------------------------------------------------------------------

void ReplicaImpl::doubt(LogIndex index) {
    if (is_in_doubt_ || !gate_.is_open() || !others_vote()) return;
    LOG_ERROR("meta",
              "after entry {} this node's metadata is not what most others have: it answers nobody "
              "until it has got theirs",
              index.value);
    begin_doubt(kRowsDiffer);
}

void ReplicaImpl::begin_doubt(std::string_view reason) {
    is_in_doubt_ = true;
    reason_for_doubt_ = reason;
    is_alone_ = false;
    driver_->distrust_state();
    outgoing_.clear();
    runtime::spawn(control_->executor, gate_, "meta doubt", note_doubt());
}

// So that it is not believed after a restart either.
Task<void> ReplicaImpl::note_doubt() {
    std::string mark(reason_for_doubt_ == kStoreDamaged ? kDamageMark : "");
    auto noted = co_await runtime::write_file(&control_->disk, dir_ + std::string(kDoubtFile),
                                              std::move(mark));
    if (!noted) LOG_WARN("meta", "a restart will not know of it: {}", noted.error().context);
    if (!is_in_doubt_) {  // it was quicker
        auto forgotten = co_await forget_doubt();
        if (!forgotten) LOG_WARN("meta", "{}", forgotten.error().context);
    }
}

Task<Result<bool>> is_noted_in_doubt(runtime::Disk* disk, std::string dir) {
    auto noted = co_await runtime::read_file(disk, dir + std::string(kDoubtFile), 1);
    if (!noted && noted.error().code == Code::kNotFound) co_return false;
    CO_TRY(noted);
    co_return true;
}

Task<std::string_view> ReplicaImpl::noted_reason() {
    auto noted = co_await runtime::read_file(&control_->disk, dir_ + std::string(kDoubtFile),
                                             kDamageMark.size());
    co_return noted && *noted == kDamageMark ? kStoreDamaged : kRowsDiffer;
}

Task<Result<void>> ReplicaImpl::forget_doubt() {
    auto removed = co_await control_->disk.remove(dir_ + std::string(kDoubtFile));
    if (!removed && removed.error().code != Code::kNotFound) co_return removed;
    co_return Result<void>{};
}

void ReplicaImpl::send_state(base::NodeId to, LogIndex from) {
    const runtime::Time now = control_->clock.now();
    Asker& asker = askers_[to];
    asker.asked = now;
    if (!gate_.is_open() || applied_.index < from || asker.is_served || now < asker.next) return;
    asker.is_served = true;
    const auto kept = outgoing_.find(to);
    if (kept != outgoing_.end() && kept->second.at.index < from) outgoing_.erase(kept);
    runtime::spawn(control_->executor, gate_, "meta snapshot", stream_state(to));
}

Task<void> ReplicaImpl::stream_state(base::NodeId to) {
    co_await runtime::yield();
    auto sent = co_await stream_parts(to);
    if (!sent) {
        LOG_INFO("meta", "the state for node {} has to wait: {}", to.hex(), sent.error().context);
    }
    Asker& asker = askers_[to];
    asker.is_served = false;
    if (!sent) co_return;
    if (asker.gap.count() > 0) {
        LOG_WARN("meta", "node {} needed the metadata anew once more: check its disk", to.hex());
    }
    asker.gap = std::clamp(2 * asker.gap, kFirstGap, kLongestGap);
    asker.next = control_->clock.now() + asker.gap;
}

}  // namespace hamster::meta
