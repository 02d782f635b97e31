// A replica that cannot go on with its store, because files of it are damaged: the others have its
// rows, so it is in doubt until it has got theirs. damaged_store.cc opens one that is damaged
// already; docs/adr/0022 says why all this is safe.
#include <utility>

#include "base/assert.h"
#include "base/log.h"
#include "meta/replica/log_anchor.h"
#include "meta/replica/replica_impl.h"

namespace hamster::meta {

using base::NodeId;
using runtime::Micros;
using runtime::Task;

namespace {

constexpr Micros kReviewEvery = std::chrono::seconds(1);
// Who is in doubt asks for the state each second.
constexpr Micros kAsksWithin = std::chrono::seconds(5);

void tell_of_damage(const Error& damage) {
    LOG_ERROR("meta",
              "{}. The metadata store of this node is damaged: it answers nobody until it has got "
              "the metadata of the others. Its log, its vote and its shards are kept. Check the "
              "disk",
              damage.context);
}

}  // namespace

void ReplicaImpl::do_without_rows(const Error& damage, std::uint64_t stamp_ms) {
    stamps_.note(stamp_ms, control_->clock.now());
    lacks_rows_ = true;
    reason_for_doubt_ = kStoreDamaged;
    tell_of_damage(damage);
}

bool ReplicaImpl::others_vote() const {
    return driver_->has_begun() && !driver_->core().members().is_lone_voter(options_.self);
}

bool ReplicaImpl::gives_up_store(const Error& error) {
    if (!store()->is_damaged() || !gate_.is_open() || !others_vote()) return false;
    if (is_in_doubt_) return true;
    tell_of_damage(error);
    begin_doubt(kStoreDamaged);
    return true;
}

// What can still be read is of use as long as nobody else is known to have it all.
void ReplicaImpl::review_store() {
    const runtime::Time now = control_->clock.now();
    if (is_in_doubt_ || now < next_review_ || !store()->is_damaged() || !others_vote()) return;
    next_review_ = now + kReviewEvery;
    const raft::Core& core = driver_->core();
    if (core.role() == raft::Role::kLeader) return make_way();
    // A leader that is in doubt itself takes no commands.
    if (core.leader().is_zero() || proven_term_ != core.term()) return;
    (void)gives_up_store({Code::kCorrupt, "metadata store: a part of it cannot be read"});
}

void ReplicaImpl::make_way() {
    const runtime::Time now = control_->clock.now();
    std::set<NodeId> in_doubt;
    for (const auto& [id, asker] : askers_) {
        if (now < asker.asked + kAsksWithin) in_doubt.insert(id);
    }
    const NodeId heir = driver_->hand_over(in_doubt);
    if (heir.is_zero()) return;
    LOG_WARN("meta", "the metadata store of this node is damaged: node {} is to lead", heir.hex());
}

Task<Result<void>> ReplicaImpl::note_footing() {
    if (lacks_rows_) co_return Result<void>{};  // the one that is there stands
    co_await footing_.acquire(1);
    const Result<std::optional<proto::Footing>> footing = log_anchor_of(*snapshot());
    Result<void> noted;
    // Who is alone goes on: there is nobody to get rows from.
    if (!footing && !is_alone_) noted = std::unexpected(footing.error());
    if (footing && *footing) noted = co_await write_log_anchor(&control_->disk, dir_, **footing);
    footing_.release(1);
    co_return noted;
}

}  // namespace hamster::meta
