#include "disks/set/keeper.h"

#include <algorithm>
#include <utility>

#include "base/log.h"

namespace hamster::disks {

using proto::SetRecord;
using runtime::Task;

namespace {

// The record is renewed this often while the node writes. So a mirror that is rolled back by more
// than this is detected, even if no other mirror is left.
constexpr runtime::Micros kRenewRecordEvery = std::chrono::minutes(1);
// Moving the store pauses the node, so the reserve and the operator get their chance first.
constexpr runtime::Micros kStoreBearsFullFor = std::chrono::seconds(30);
constexpr runtime::Micros kStoreMovesAgainAfter = std::chrono::minutes(10);

}  // namespace

Keeper::Keeper(SetParts* set)
    : set_(set),
      ledger_(&set->ledger),
      next_renewal_(now()),
      store_stays_until_(now() + kStoreBearsFullFor) {}

std::uint32_t Keeper::wanted() const {
    return std::max(wanted_ != 0 ? wanted_ : ledger_->record().wanted_mirrors(), 1U);
}

SeatPtr Keeper::next_store(const SeatPtr& present) const {
    // The place of a new store is chosen freely.
    for (const SeatPtr& seat : {set_->fast, set_->node.is_zero() ? nullptr : present}) {
        if (seat && seat->works() && seat->key != shunned_ && has_room(*seat, 0)) return seat;
    }
    Seats others = ledger_->seats();
    std::erase_if(others, [this](const SeatPtr& seat) { return seat->key == shunned_; });
    const SeatPtr best = choose_store(others, wishes_);
    const bool may_stay = present && present->key != shunned_;
    return !best || (may_stay && !has_room(*best, checkpoint_bytes_)) ? present : best;
}

Task<Result<void>> Keeper::place_store() {
    co_await measure();
    for (;;) {
        const SeatPtr present = set_->working(ledger_->record().store_key());
        SeatPtr next = next_store(present);
        if (!next) co_return fail(Code::kIo, "no disk of this node works");
        Blamed<> done;
        if (next != present) done = co_await wipe_tree(next, Reach::kStore);
        if (next != present && present && done)
            done = co_await set_->resync.copy_store(present, next);
        if (!done) {
            const auto& [culprit, error] = done.error();
            LOG_WARN("disks", "the metadata store does not move to {}: {}", next->drive->path(),
                     error.context);
            (void)co_await wipe_tree(next, Reach::kStore);
            // On the last mirror a damaged store stays, and is rebuilt there.
            const bool is_needed =
                culprit == present && ledger_->seats(Role::kMirror) == Seats(1, present);
            if (culprit && !is_needed && error.code != Code::kNoSpace &&
                error.code != Code::kUnavailable) {
                culprit->drive->cut_off(error.context);
                continue;
            }
            if (!present) co_return std::unexpected(error);
            store_stays_until_ = now() + kStoreMovesAgainAfter;
            next = present;
        }
        shunned_.clear();
        for (const SeatPtr& seat : ledger_->seats()) seat->has_leftovers = true;
        set_->disk.place_store(next);
        if (present) co_return co_await set_->disk.confirm_store();
        LOG_WARN("disks", "the place of the metadata store is out of use: it is made anew on {}",
                 next->drive->path());
        co_return Result<void>{};
    }
}

Task<void> Keeper::measure() {
    const Seats mirrors = ledger_->seats(Role::kMirror);
    if (mirrors.empty()) co_return;
    const auto tree = co_await list_tree(mirrors.front(), Reach::kMirrors);
    if (!tree) co_return;
    std::uint64_t all = 0;
    std::uint64_t largest = 0;
    std::map<std::string, std::uint64_t> sides;  // the tables of one checkpoint begin alike
    for (const std::string& path : tree->files) {
        const std::uint64_t size = co_await size_on(mirrors.front(), path);
        all += size;
        if (is_checkpoint(path)) largest = std::max(largest, size);
        if (!is_copied_table(path)) continue;
        std::uint64_t& side = sides[path.substr(0, path.rfind('/') + 2)];
        side += size;
        largest = std::max(largest, side);
    }
    wishes_.mirror_bytes = all;
    checkpoint_bytes_ = largest;
}

// Nothing old is used: after a failed sync, a file can read right and yet not be on the disk.
Task<Result<void>> Keeper::make_mirror(SeatPtr seat) {
    auto done = co_await ledger_->settle();
    if (done && seat->role == Role::kNone) done = co_await set_->resync.promote(seat);
    CO_TRY(done);
    set_->fan.close_stale();
    auto fit = co_await Resync::wipe_mirror(seat);
    co_await measure();
    const auto space = seat->disk()->space();
    if (fit && space && space->free_bytes <= wishes_.mirror_bytes) {
        fit = blame<void>(seat, fail(Code::kNoSpace, "the disk is too full"));
    }
    if (!fit) ledger_->demote(seat, fit.error().error, Role::kIdentity);
    if (!fit || seat->role != Role::kIdentity) co_return fail(Code::kIo, seat->trouble);
    done = co_await set_->resync.promote(seat);
    if (!done) (void)co_await Resync::wipe_mirror(seat);
    if (done) done = co_await ledger_->change(nullptr);
    CO_TRY(done);
    if (!set_->is_starting)
        LOG_INFO("disks", "{} has a copy of the metadata now", seat->drive->path());
    co_return done;
}

Task<Result<void>> Keeper::arrange_mirrors(SeatPtr leaving) {
    Seats fit = ledger_->seats();
    std::erase_if(fit, [&](const SeatPtr& seat) {
        const bool is_listed = entry_with(ledger_->record(), seat->key) != nullptr;
        return seat == leaving || !is_listed ||
               (seat->role != Role::kMirror && now() < seat->not_before);
    });
    const Seats chosen = choose_mirrors(fit, wanted(), wishes_);
    Result<void> done;
    for (const SeatPtr& seat : chosen) {
        if (seat->role == Role::kMirror || set_->resync.is_interrupted()) continue;
        auto made = co_await make_mirror(seat);
        if (!made) done = fail(made.error(), seat->drive->path());
    }
    for (const SeatPtr& seat : fit) {
        if (seat->role != Role::kNone || now() < seat->not_before || set_->resync.is_interrupted())
            continue;
        (void)co_await set_->resync.promote(seat);  // or the next time
    }
    CO_TRY(done);
    const auto has_surplus = [&] {
        const Numbers mirrors = numbers_of(ledger_->seats(Role::kMirror));
        const std::size_t possible = ledger_->seats().size() - (leaving ? 1 : 0);
        return !chosen.empty() && chosen.size() >= std::min<std::size_t>(wanted(), possible) &&
               mirrors.size() > chosen.size() && std::ranges::includes(mirrors, numbers_of(chosen));
    };
    if (!has_surplus()) co_return done;
    done = co_await set_->resync.scrub();  // the one that goes may have the last good copy
    if (!done || !has_surplus()) co_return done;
    for (const SeatPtr& seat : ledger_->seats(Role::kMirror)) {
        if (std::ranges::contains(chosen, seat)) continue;
        seat->role = Role::kIdentity;
        seat->has_leftovers = true;
    }
    co_return co_await ledger_->settle();
}

Task<Result<void>> Keeper::renew_record() {
    bool is_due = false;
    if (now() >= next_renewal_) {
        next_renewal_ = now() + kRenewRecordEvery;
        is_due = set_->fan.take_activity();
        if (is_due) co_await measure();
    }
    const SetRecord& present = ledger_->record();
    is_due = is_due || present.wanted_mirrors() != wanted() ||
             !std::ranges::equal(present.mirrors(), numbers_of(ledger_->seats(Role::kMirror)));
    if (!is_due) co_return Result<void>{};
    // Only the command line of the node that serves is remembered for long.
    Ledger::Change how = [this](SetRecord* record) {
        record->set_wanted_mirrors(wanted());
        record->clear_named();
        record->add_named(sum_of(set_->options.paths.front()));
    };
    auto done = co_await ledger_->change(std::move(how));
    const SeatPtr fast = set_->fast;
    if (!done || !fast) co_return done;
    // The record in the fast directory only lets a start detect that the disks were rolled back
    // without it.
    proto::DiskLabel label;
    label.set_key(fast->key);
    *label.mutable_birth() = fast->birth;
    *label.mutable_record() = ledger_->record();
    (void)co_await write_label(fast->label.get(), std::move(label));
    co_return done;
}

// An old copy is better than none, so it stays until there are enough current ones.
Task<void> Keeper::remove_leftovers() {
    for (const SeatPtr& seat : ledger_->seats()) {
        if (!seat->has_leftovers || !ledger_->is_settled()) continue;
        if (seat->role != Role::kMirror && ledger_->seats(Role::kMirror).size() < wanted())
            continue;
        seat->has_leftovers = false;
        const bool is_mirror = seat->role == Role::kMirror;
        if (seat->key != set_->disk.store()->key) (void)co_await wipe_tree(seat, Reach::kStore);
        if (!is_mirror) (void)co_await Resync::wipe_mirror(seat);
    }
    const SeatPtr fast = set_->fast;
    if (fast && fast != set_->disk.store() && std::exchange(fast->has_leftovers, false)) {
        (void)co_await wipe_tree(fast, Reach::kStore);
    }
}

void Keeper::watch_store() {
    const SeatPtr& store = set_->disk.store();
    if (has_room(*store, 0)) {
        store_stays_until_ = std::max(store_stays_until_, now() + kStoreBearsFullFor);
    } else if (now() >= store_stays_until_ && next_store(store) != store) {
        shunned_ = store->key;
        store_stays_until_ = now() + kStoreMovesAgainAfter;
    }
}

// What fails is told by DiskSet::health(), and tried again.
Task<void> Keeper::tend() {
    set_->fan.close_stale();
    auto done = co_await ledger_->settle();
    if (done) done = co_await set_->disk.confirm_store();
    if (done) done = co_await renew_record();
    if (!done || !suffices_to_write(ledger_->record(), numbers_of(ledger_->seats()))) co_return;
    (void)co_await arrange_mirrors(nullptr);
    co_await remove_leftovers();
    watch_store();
}

Task<Result<void>> Keeper::remove(Entry entry) {
    const SeatPtr seat = set_->working(entry.key());
    if (ledger_->seats().size() <= (seat ? 1U : 0U)) {
        co_return fail(Code::kPrecondition, "the node has no other disk that works");
    }
    if (set_->disk.store()->key == entry.key()) {
        // After a move that has failed, the node is not paused again at once.
        if (store_stays_until_ <= now() + kStoreBearsFullFor) shunned_ = entry.key();
        co_return fail(Code::kUnavailable, "the metadata store moves to another disk first");
    }
    auto done = co_await set_->disk.confirm_store();
    if (done && seat && seat->role == Role::kMirror) done = co_await arrange_mirrors(seat);
    if (done && seat && seat->role == Role::kMirror) {
        done = fail(Code::kUnavailable, "no other disk can take its copy of the metadata yet");
    }
    if (done) done = co_await ledger_->settle();
    CO_TRY(done);
    if (seat) {
        co_await set_->fan.pause();
        seat->role = Role::kNone;
        set_->fan.go_on();
        set_->fan.close_stale();
        auto wiped = co_await wipe_tree(seat, Reach::kAll);
        if (wiped) wiped = co_await wipe_tree(seat, Reach::kStore);
        if (wiped) wiped = co_await Resync::wipe_mirror(seat);
        if (!wiped)
            LOG_WARN("disks", "{} may still hold metadata and secrets: {}", entry.path(),
                     wiped.error().error.context);
    }
    // It stays listed while it counts, so that a start after a power cut can use it.
    Ledger::Change uncount = [&entry](SetRecord* record) {
        auto* const counted = record->mutable_counted();
        counted->erase(std::remove(counted->begin(), counted->end(), entry.number()),
                       counted->end());
    };
    if (seat) seat->is_leaving = true;
    done = co_await ledger_->change(std::move(uncount));
    // It gets this record too, and so can lead a start to the other disks.
    Ledger::Change how = [&entry](SetRecord* record) {
        auto* const disks = record->mutable_disks();
        const auto found = std::ranges::find(*disks, entry.key(), &Entry::key);
        if (found != disks->end()) disks->erase(found);
    };
    if (done) done = co_await ledger_->change(std::move(how));
    if (seat) seat->is_leaving = false;
    if (done) ledger_->unseat(entry.key());
    co_return done;
}

}  // namespace hamster::disks
