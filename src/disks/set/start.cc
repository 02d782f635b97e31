#include "disks/set/start.h"

#include <algorithm>
#include <utility>

#include "base/advice.h"
#include "base/log.h"
#include "base/planted.h"
#include "base/reached.h"
#include "disks/mirror/lineage.h"
#include "disks/set/former.h"
#include "disks/set/intake.h"
#include "disks/set/read_only.h"
#include "disks/set/renewal.h"

namespace hamster::disks {

using proto::SetRecord;
using runtime::Task;

namespace {

constexpr int kMostNamedPaths = 16;

// A disk that has its label.
struct Present {
    SeatPtr seat;
    proto::DiskLabel label;
};

bool was_copied(const Present& disk) {
    return is_other_inode(disk.label.birth(), disk.seat->birth);
}

Task<Result<void>> start_unlabelled(SetParts* set, std::vector<Sight> sights) {
    const Sight& first = sights.front();
    for (const Sight& sight : std::span(sights).subspan(1)) {
        // Such a one may have the label that says that the first is out of date.
        const bool is_unread = sight.error && sight.error->code != Code::kNotFound;
        if (is_unread || (first.node.is_zero() && !sight.node.is_zero())) {
            co_return base::fail_with_advice(
                Code::kInvalid, Reason::kPathUnreadable,
                fmt::format("{}: {}", sight.path, why_no_disk(sight, {})));
        }
        set->unused.push_back({sight.path, why_no_disk(sight, {})});
    }
    CO_TRY(check_not_unmounted(set->options, first));
    auto drive = co_await set->drives->open(first.path, set->options.may_make);  // not guarded
    CO_TRY(drive);
    const auto label = co_await read_label(&(*drive)->disk(), std::string(kLabelFile));
    if (label && label->record().number() == 0 && set->options.may_make) {
        auto done = co_await lock_drive(*drive);
        if (done) done = co_await (*drive)->disk().remove(std::string(kLabelFile));
        if (done) done = co_await (*drive)->disk().sync_dir("");
        CO_TRY(done);
    } else if (label || label.error().code != Code::kNotFound) {
        if (!label && label.error().code != Code::kCorrupt)
            co_return std::unexpected(first.error.value_or(label.error()));
        co_return fail(Code::kCorrupt,
                       fmt::format("{} is one of several directories of a node, and its label does "
                                   "not lead to the others: name them with -disks",
                                   first.path));
    }
    auto seat = std::make_shared<Seat>();
    seat->drive = std::move(*drive);
    seat->number = 1;
    seat->role = Role::kMirror;
    SetRecord record;
    record.add_disks()->set_number(1);
    describe(*seat->drive, record.mutable_disks(0));
    record.set_last_number(1);
    record.add_counted(1);
    record.add_mirrors(1);
    set->node = first.node;
    set->ledger.resume(std::move(record));
    set->ledger.seat(seat);
    set->disk.place_store(seat);
    co_return Result<void>{};
}

// Of two copies of a disk, a named one counts.
Result<std::map<std::string, const Sight*>> sights_by_key(SetParts* set,
                                                          const std::vector<Sight>& sights) {
    const SetRecord& record = set->ledger.record();
    std::map<std::string, const Sight*> found;
    set->unused.clear();
    for (const Sight& sight : sights) {
        const bool is_named = std::ranges::contains(set->options.paths, sight.path);
        const Entry* const entry = identify(sight, record, {});
        if (entry == nullptr) {
            if (is_named) set->unused.push_back({sight.path, why_no_disk(sight, record)});
            continue;
        }
        const Sight*& first = found[entry->key()];
        if (first == nullptr) first = &sight;
        if (first != &sight && is_named == std::ranges::contains(set->options.paths, first->path)) {
            return fail(
                Code::kInvalid,
                fmt::format("{} and {} both have the label of disk d{}: one is a copy, or both are "
                            "the same directory. Take one away. Nothing has been changed",
                            first->path, sight.path, entry->number()));
        }
    }
    return found;
}

// A mirror gets each record before the next one is written, so one that lags further was rolled
// back.
bool is_current_mirror(const SetRecord& record, const Entry& entry, const proto::DiskLabel& label) {
    return std::ranges::contains(record.mirrors(), entry.number()) &&
           label.record().number() + 1 >= record.number() && !has_diverged(label.record(), record);
}

bool has_current_mirror(const SetRecord& record, const std::vector<Sight>& sights) {
    return std::ranges::any_of(sights, [&record](const Sight& sight) {
        const Entry* const entry = identify(sight, record, {});
        return entry != nullptr && sight.label && is_current_mirror(record, *entry, *sight.label);
    });
}

Task<bool> surely_lacks_metadata(runtime::Disk* disk) {
    const auto is_empty = [](const Result<std::vector<std::string>>& names) {
        return names ? names->empty() : names.error().code == Code::kNotFound;
    };
    const auto log = co_await disk->list("meta/log");
    const auto checkpoints = co_await disk->list("checkpoints");
    co_return is_empty(log) && is_empty(checkpoints);
}

// Mirrors that `recover -lost-disks` has given up, and that are back while the node still has no
// other metadata.
Task<Numbers> returned_mirrors(std::vector<Sight> sights, SetRecord newest) {
    Numbers returned;
    if (newest.era() == 0) co_return returned;
    SetRecord before;
    bool has_mirror = false;
    for (const Sight& sight : sights) {
        const Entry* const entry = identify(sight, newest, {});
        if (entry == nullptr || !sight.label) continue;
        const proto::DiskLabel& label = *sight.label;
        if (label.record().era() != newest.era()) {
            if (is_later(label.record(), before)) before = label.record();
        } else if (is_current_mirror(newest, *entry, label)) {
            const bool lacks_it = co_await surely_lacks_metadata(&sight.drive->disk());
            if (!lacks_it) co_return returned;
            has_mirror = true;
        }
    }
    for (const Sight& sight : sights) {
        const Entry* const entry = identify(sight, newest, {});
        if (!has_mirror || entry == nullptr || !sight.label) continue;
        if (sight.label->record().era() == before.era() &&
            is_current_mirror(before, *entry, *sight.label))
            returned.insert(entry->number());
    }
    co_return returned;
}

// `returned`: if there are any, these are the mirrors.
Task<Result<std::vector<Present>>> seat_labelled(SetParts* set, std::vector<Sight> sights,
                                                 bool has_run, Numbers returned) {
    SetRecord record = set->ledger.record();
    for (const std::uint32_t number : returned) record.add_counted(number);  // nothing is set aside
    // Diverged metadata stays in place while it may be the best that a recovery can get.
    if (!returned.empty() || !has_current_mirror(record, sights)) record.clear_runs();
    CO_TRY_ASSIGN(const auto found, sights_by_key(set, sights));
    std::vector<Present> present;
    for (const Entry& entry : record.disks()) {
        set->ledger.unseat(entry.key());
        if (!found.contains(entry.key())) {
            set->note_absence(entry, sights);
            continue;
        }
        const Sight& sight = *found.at(entry.key());
        auto seat = co_await seat_again(sight, entry, record);
        if (!seat && seat.error().code == Code::kConflict && !has_run)
            co_return std::unexpected(seat.error());
        if (!seat) {
            set->absences[entry.key()] = {seat.error().context, false};
            continue;
        }
        present.push_back({*seat, sight.label.value_or(proto::DiskLabel())});
        const bool is_current =
            returned.empty() ? is_current_mirror(set->ledger.record(), entry, present.back().label)
                             : returned.contains(entry.number());
        if (is_current) (*seat)->role = Role::kMirror;
        set->ledger.seat(*seat);
    }
    co_return present;
}

std::unexpected<Error> too_few_disks(SetParts* set) {
    const SetRecord& record = set->ledger.record();
    std::string missing;
    for (const Entry& entry : record.disks()) {
        if (set->working(entry.key())) continue;
        missing += fmt::format("d{} ({}{}): {}. ", entry.number(), entry.path(),
                               entry.serial().empty() ? "" : ", serial " + entry.serial(),
                               set->absences[entry.key()].why);
    }
    const bool has_mirror = !set->ledger.seats(Role::kMirror).empty();
    return base::fail_with_advice(Code::kPrecondition,
                                  has_mirror ? Reason::kTooFewDisks : Reason::kNoCurrentMirror,
                                  fmt::format("this node finds {} of its {} disks, and the "
                                              "metadata there {} out of date. {}All data is kept",
                                              set->ledger.seats().size(), record.disks_size(),
                                              has_mirror ? "may be" : "is", missing));
}

// The record gets a higher `era`, which outranks any record on the absent disks. They count for the
// quorum again when they are back.
Task<Result<void>> accept_what_is_left(SetParts* set) {
    auto ranked = co_await rank_mirrors(set->ledger.seats());
    std::ranges::stable_partition(ranked, &Standing::has_log);
    if (ranked.empty()) co_return fail(Code::kIo, "no disk of this node can be read");
    if (set->ledger.seats(Role::kMirror).empty()) ranked.front().seat->role = Role::kMirror;
    SetRecord record = set->ledger.record();
    record.set_era(std::max(record.era() + 1, set->process->clock.unix_ms()));
    record.set_may_be_stale(true);
    const Numbers there = numbers_of(set->ledger.seats());
    const Numbers mirrors = numbers_of(set->ledger.seats(Role::kMirror));
    record.mutable_counted()->Assign(there.begin(), there.end());
    record.clear_counted_before();
    record.mutable_mirrors()->Assign(mirrors.begin(), mirrors.end());
    set->ledger.resume(std::move(record));
    co_return Result<void>{};
}

Task<void> believe_first_log(Ledger* ledger) {
    auto ranked = co_await rank_mirrors(ledger->seats());
    std::ranges::sort(
        ranked, {}, [](const Standing& one) { return std::pair(!one.has_log, one.seat->number); });
    for (const Standing& one : ranked)
        one.seat->role = &one == ranked.data() ? Role::kMirror : Role::kNone;
}

// Why the store in the fast directory does not belong to the log on the disks. Empty: it does.
Task<std::string_view> why_fast_store_misfits(SetParts* set, bool is_copy) {
    const SetRecord record = set->ledger.record();
    if (set->options.fast_dir.empty() || record.store_key() != record.set_id()) co_return "";
    const Sight sight = co_await set->search.look_at(set->options.fast_dir);
    if (!sight.label || !sight.is_of(record)) co_return "";
    const SetRecord& its = sight.label->record();
    const bool is_ahead = is_later(its, record) || has_diverged(its, record);
    if (!record.may_be_stale()) {
        if (its.era() < record.era()) co_return "were recovered without";
        // The disks were restored from a backup. The store names shards that they do not have.
        co_return is_ahead ? "are older than" : "";
    }
    // The current mirrors may be lost, and then the store is all that is left of their changes.
    // That is no reason to prefer it to disks that come from a backup.
    const Seats mirrors = set->ledger.seats(Role::kMirror);
    if (!is_copy || mirrors.empty() || its.number() <= record.number()) co_return "";
    const bool is_only_metadata = co_await surely_lacks_metadata(mirrors.front()->disk());
    co_return is_only_metadata ? "" : "are older than";
}

// One disk that was copied to a new drive does not make the node a copy.
Task<Result<void>> write_first_records(SetParts* set, std::vector<Present> present,
                                       bool has_moved) {
    const bool is_copy = 2 * std::ranges::count_if(present, was_copied) > std::ssize(present);
    const std::string_view misfit = co_await why_fast_store_misfits(set, is_copy);
    const bool drops_store = !misfit.empty();
    if (drops_store) {
        LOG_WARN("disks", "the disks {} {}: the metadata is made anew from them", misfit,
                 set->options.fast_dir);
    }
    // A label forgets that it is a copy only together with a record that knows it.
    const auto swap_births = [&present] {
        for (Present& disk : present) disk.seat->birth.Swap(disk.label.mutable_birth());
    };
    swap_births();
    auto repeated = co_await set->ledger.repeat();
    swap_births();
    CO_TRY(repeated);
    Ledger::Change how = [&](SetRecord* record) {
        if (is_copy) *record->mutable_birth() = new_birth(&set->process->random);
        if (drops_store) record->clear_store_key();
        if (has_moved) {
            for (Entry& entry : *record->mutable_disks()) entry.set_is_elsewhere(true);
            if (is_copy && record->has_fast()) record->mutable_fast()->set_is_elsewhere(true);
            record->clear_named();
        }
        const std::uint64_t first = sum_of(set->options.paths.front());
        if (std::ranges::contains(record->named(), first)) return;
        if (record->named_size() >= kMostNamedPaths) record->mutable_named()->RemoveLast();
        record->add_named(first);
    };
    co_return co_await set->ledger.change(std::move(how));
}

// A file system that has gone read-only shows its label, and fails only here.
Task<Result<void>> write_to_enough(SetParts* set, std::vector<Present> present, bool has_moved,
                                   bool may_accept) {
    auto done = co_await write_first_records(set, present, has_moved);
    const Ledger& ledger = set->ledger;
    if (done || ledger.seats(Role::kMirror).empty() ||
        suffices_to_write(ledger.record(), numbers_of(ledger.seats())))
        co_return done;
    base::reached("disks.too-few-writable-at-start");
    for (const Present& disk : present) {
        if (!disk.seat->works())
            set->absences[disk.seat->key] = {disk.seat->drive->why_cut_off(), false};
    }
    if (!may_accept) co_return too_few_disks(set);
    done = co_await accept_what_is_left(set);
    CO_TRY(done);
    co_return co_await write_first_records(set, std::move(present), has_moved);
}

// Without a current mirror, seat_labelled() leaves diverged metadata in place. A recovery goes on
// with the best copy, and would overwrite the others.
Task<Result<void>> set_aside_unchosen(SetParts* set, std::vector<Sight> sights) {
    auto ranked = co_await rank_mirrors(set->ledger.seats());
    std::ranges::stable_partition(ranked, &Standing::has_log);
    const bool has_mirror = !set->ledger.seats(Role::kMirror).empty();
    for (const Standing& one : ranked) {
        const bool is_chosen = has_mirror ? one.seat->role == Role::kMirror : &one == ranked.data();
        const auto sight = std::ranges::find(sights, one.seat->drive, &Sight::drive);
        if (is_chosen || !one.has_log || sight == sights.end()) continue;
        if (!has_diverged(sight->label.value_or(proto::DiskLabel()).record(), set->ledger.record()))
            continue;
        const auto kept = co_await keep_other_history(*sight);
        if (!kept && kept.error().reason != Reason::kReadOnlyFileSystem) co_return kept;
    }
    co_return Result<void>{};
}

Task<Result<void>> start_labelled(SetParts* set, Survey found, SetRecord newest) {
    Ledger& ledger = set->ledger;
    const bool has_run = ledger.has_labels();
    ledger.resume(newest);
    if (!found.node.is_zero()) set->node = found.node;
    Numbers returned;
    if (!has_run) returned = co_await returned_mirrors(found.sights, newest);
    CO_TRY_ASSIGN(auto present, co_await seat_labelled(set, found.sights, has_run, returned));
    // Half of the disks suffice for a record of this process: had another process started since, it
    // would have left its record on at least one of them.
    const Numbers there = numbers_of(ledger.seats());
    const bool are_enough = ledger.has_written(newest) ? suffices_to_write(newest, there)
                                                       : suffices_to_start(newest, there);
    Result<void> done;
    const bool is_recovery = set->options.accepts_too_few && !has_run;
    if (const std::optional<NewDisk> next = set->options.replacement; next && is_recovery) {
        const Sight sight = co_await set->search.look_at(next->path);
        if (identify(sight, newest, set->node) == nullptr)
            done = co_await check_new_disk(set, *next, sight);
        CO_TRY(done);
    }
    if (is_recovery || !returned.empty()) done = co_await set_aside_unchosen(set, found.sights);
    CO_TRY(done);
    if (are_enough || is_recovery) done = co_await replace_read_only_mirrors(set, is_recovery);
    CO_TRY(done);
    const bool are_too_few = !are_enough || ledger.seats(Role::kMirror).empty();
    if (are_too_few && !is_recovery) co_return too_few_disks(set);
    if (are_too_few || !returned.empty()) done = co_await accept_what_is_left(set);
    if (base::planted(base::Bug::kStaleMirror)) co_await believe_first_log(&ledger);
    if (done)
        done = co_await write_to_enough(set, std::move(present), found.has_moved, is_recovery);
    const std::string store = ledger.record().store_key();
    const bool lacks_store = !set->working(store) && store != newest.set_id();
    if (done) done = co_await set->resync.level_mirrors(lacks_store);
    CO_TRY(done);
    if (!has_run) co_await renew_label_files(set);
    for (const Sight& sight : found.sights) {
        const Entry* const entry = identify(sight, ledger.record(), set->node);
        if (sight.label || entry == nullptr || set->working(entry->key())) continue;
        (void)co_await take_back(set, sight, *entry);  // or it stays out
    }
    co_return done;
}

}  // namespace

Task<Result<void>> start_set(SetParts* set) {
    std::optional<SetRecord> newest;
    if (set->ledger.has_labels()) newest = set->ledger.record();
    CO_TRY_ASSIGN(Survey found, co_await set->search.survey(newest, set->ledger.seats()));
    if (found.record && (!newest || is_later(*found.record, *newest))) newest = found.record;
    if (newest) co_return co_await start_labelled(set, std::move(found), std::move(*newest));
    found.sights.resize(set->options.paths.size());
    const bool has_node = std::ranges::contains(found.sights.front().names, "hamster.format");
    const bool has_several = found.sights.size() > 1 || !set->options.fast_dir.empty();
    const bool is_new = set->options.may_make && !has_node && has_several;
    auto starting = is_new ? found_set(set, std::move(found.sights))
                           : start_unlabelled(set, std::move(found.sights));
    co_return co_await std::move(starting);
}

}  // namespace hamster::disks
