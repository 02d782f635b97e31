#include "disks/set/start.h"

#include <algorithm>
#include <utility>

#include "base/advice.h"
#include "base/log.h"
#include "base/planted.h"
#include "base/reached.h"
#include "disks/mirror/lineage.h"
#include "disks/set/enrollment.h"
#include "disks/set/former_disks.h"
#include "disks/set/label_renewal.h"
#include "disks/set/read_only.h"

namespace hamster::disks {

using proto::SetRecord;
using runtime::Task;

namespace {

constexpr int kMostNamedPaths = 16;

// A disk that this start has found, with its label as it was read.
struct Present {
    AttachedDiskPtr attached_disk;
    proto::DiskLabel label;
};

// A label records its own file's "birth" (creation time and inode), which a copy changes.
bool was_copied(const Present& disk) {
    return is_other_inode(disk.label.birth(), disk.attached_disk->birth);
}

Task<Result<void>> start_unlabelled(SetState* set, std::vector<ScannedPath> scanned_paths) {
    const ScannedPath& first = scanned_paths.front();
    for (const ScannedPath& scanned : std::span(scanned_paths).subspan(1)) {
        // An unreadable path may have a label which shows that the first path is out of date.
        const bool is_unread = scanned.error && scanned.error->code != Code::kNotFound;
        if (is_unread || (first.node.is_zero() && !scanned.node.is_zero())) {
            co_return base::fail_with_advice(
                Code::kInvalid, Reason::kPathUnreadable,
                fmt::format("{}: {}", scanned.path, why_no_disk(scanned, {})));
        }
        set->unused.push_back({scanned.path, why_no_disk(scanned, {})});
    }
    CO_TRY(check_not_unmounted(set->options, first));
    // The drive is opened anew, because a single disk must not have the scan's hang limit.
    auto drive = co_await set->drives->open(first.path, set->options.may_make);
    CO_TRY(drive);
    if (set->options.may_make && is_vacant(first, true)) {
        CO_TRY(co_await check_file_system(set, *drive));
    }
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
    auto attached_disk = std::make_shared<AttachedDisk>();
    attached_disk->drive = std::move(*drive);
    attached_disk->number = 1;
    attached_disk->role = Role::kMirror;
    SetRecord record;
    record.add_disks()->set_number(1);
    describe(*attached_disk->drive, record.mutable_disks(0));
    record.set_last_number(1);
    record.add_counted(1);
    record.add_mirrors(1);
    set->node = first.node;
    set->quorum.resume(std::move(record));
    set->quorum.attach(attached_disk);
    set->disk.place_store(attached_disk);
    co_return Result<void>{};
}

// If two paths have the label of one disk, a path of the command line wins over one that was found.
// Two of the same kind are an error.
Result<std::map<std::string, const ScannedPath*>> scanned_paths_by_key(
    SetState* set, const std::vector<ScannedPath>& scanned_paths) {
    const SetRecord& record = set->quorum.record();
    std::map<std::string, const ScannedPath*> found;
    set->unused.clear();
    for (const ScannedPath& scanned : scanned_paths) {
        const bool is_named = std::ranges::contains(set->options.paths, scanned.path);
        const Entry* const entry = identify(scanned, record, {});
        if (entry == nullptr) {
            if (is_named) set->unused.push_back({scanned.path, why_no_disk(scanned, record)});
            continue;
        }
        const ScannedPath*& first = found[entry->key()];
        if (first == nullptr) first = &scanned;
        if (first != &scanned &&
            is_named == std::ranges::contains(set->options.paths, first->path)) {
            return fail(
                Code::kInvalid,
                fmt::format("{} and {} both have the label of disk d{}: one is a copy, or both are "
                            "the same directory. Take one away. Nothing has been changed",
                            first->path, scanned.path, entry->number()));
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

bool has_current_mirror(const SetRecord& record, const std::vector<ScannedPath>& scanned_paths) {
    return std::ranges::any_of(scanned_paths, [&record](const ScannedPath& scanned) {
        const Entry* const entry = identify(scanned, record, {});
        return entry != nullptr && scanned.label &&
               is_current_mirror(record, *entry, *scanned.label);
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

// Returns the mirrors that `recover -lost-disks` has given up, if they are back while the node
// still has no other metadata.
Task<Numbers> returned_mirrors(std::vector<ScannedPath> scanned_paths, SetRecord newest) {
    Numbers returned;
    if (newest.era() == 0) co_return returned;
    SetRecord before;
    bool has_mirror = false;
    for (const ScannedPath& scanned : scanned_paths) {
        const Entry* const entry = identify(scanned, newest, {});
        if (entry == nullptr || !scanned.label) continue;
        const proto::DiskLabel& label = *scanned.label;
        if (label.record().era() != newest.era()) {
            if (is_later(label.record(), before)) before = label.record();
        } else if (is_current_mirror(newest, *entry, label)) {
            const bool lacks_it = co_await surely_lacks_metadata(&scanned.drive->disk());
            if (!lacks_it) co_return returned;
            has_mirror = true;
        }
    }
    for (const ScannedPath& scanned : scanned_paths) {
        const Entry* const entry = identify(scanned, newest, {});
        if (!has_mirror || entry == nullptr || !scanned.label) continue;
        if (scanned.label->record().era() == before.era() &&
            is_current_mirror(before, *entry, *scanned.label))
            returned.insert(entry->number());
    }
    co_return returned;
}

// If `returned` is not empty, exactly these disks become the mirrors.
Task<Result<std::vector<Present>>> attach_labelled(SetState* set,
                                                   std::vector<ScannedPath> scanned_paths,
                                                   bool has_run, Numbers returned) {
    SetRecord record = set->quorum.record();
    // Counting them for the quorum in this local copy keeps reattach_disk() from setting their
    // metadata aside.
    for (const std::uint32_t number : returned) record.add_counted(number);
    // Diverged metadata stays in place while it may be the best that a recovery can get. Without
    // runs (the ids of the processes that wrote the record), has_diverged() is false.
    if (!returned.empty() || !has_current_mirror(record, scanned_paths)) record.clear_runs();
    CO_TRY_ASSIGN(const auto found, scanned_paths_by_key(set, scanned_paths));
    std::vector<Present> present;
    for (const Entry& entry : record.disks()) {
        set->quorum.detach(entry.key());
        if (!found.contains(entry.key())) {
            set->record_absence(entry, scanned_paths);
            continue;
        }
        const ScannedPath& scanned = *found.at(entry.key());
        auto attached_disk = co_await reattach_disk(scanned, entry, record);
        if (!attached_disk && attached_disk.error().code == Code::kConflict && !has_run)
            co_return std::unexpected(attached_disk.error());
        if (!attached_disk) {
            set->absences[entry.key()] = {attached_disk.error().context, false};
            continue;
        }
        present.push_back({*attached_disk, scanned.label.value_or(proto::DiskLabel())});
        const bool is_current =
            returned.empty() ? is_current_mirror(set->quorum.record(), entry, present.back().label)
                             : returned.contains(entry.number());
        if (is_current) (*attached_disk)->role = Role::kMirror;
        set->quorum.attach(*attached_disk);
    }
    co_return present;
}

std::unexpected<Error> too_few_disks(SetState* set, const Numbers& there, bool has_mirror) {
    const SetRecord& record = set->quorum.record();
    std::string missing;
    for (const Entry& entry : record.disks()) {
        if (there.contains(entry.number())) continue;
        missing += fmt::format("d{} ({}{}): {}. ", entry.number(), entry.path(),
                               entry.serial().empty() ? "" : ", serial " + entry.serial(),
                               set->absences[entry.key()].why);
    }
    return base::fail_with_advice(
        Code::kPrecondition, has_mirror ? Reason::kTooFewDisks : Reason::kNoCurrentMirror,
        fmt::format("this node finds {} of its {} disks, and the "
                    "metadata there {} out of date. {}All data is kept",
                    there.size(), record.disks_size(), has_mirror ? "may be" : "is", missing));
}

std::unexpected<Error> too_few_disks(SetState* set) {
    return too_few_disks(set, numbers_of(set->quorum.attached_disks()),
                         !set->quorum.attached_disks(Role::kMirror).empty());
}

// Judges by the labels alone, because attaching a disk can set its metadata aside.
Result<void> check_start_quorum(SetState* set, const std::vector<ScannedPath>& scanned_paths,
                                bool have_mirrors_returned) {
    const SetRecord& record = set->quorum.record();
    TRY_ASSIGN(const auto found, scanned_paths_by_key(set, scanned_paths));
    Numbers there;
    for (const Entry& entry : record.disks()) {
        if (found.contains(entry.key())) {
            there.insert(entry.number());
        } else {
            set->record_absence(entry, scanned_paths);
        }
    }
    const bool has_mirror = have_mirrors_returned || has_current_mirror(record, scanned_paths);
    if (has_mirror && is_start_quorum(record, there)) return {};
    return too_few_disks(set, there, has_mirror);
}

// Goes on without a quorum. The record gets a higher `era`, which like a Raft term outranks any
// record on the absent disks. They count for the quorum again when they are back.
Task<Result<void>> begin_new_era(SetState* set) {
    auto ranked = co_await rank_mirrors(set->quorum.attached_disks());
    std::ranges::stable_partition(ranked, &MirrorProgress::has_log);
    if (ranked.empty()) co_return fail(Code::kIo, "no disk of this node can be read");
    if (set->quorum.attached_disks(Role::kMirror).empty())
        ranked.front().attached_disk->role = Role::kMirror;
    SetRecord record = set->quorum.record();
    record.set_era(std::max(record.era() + 1, set->process->clock.unix_ms()));
    record.set_may_be_stale(true);
    const Numbers there = numbers_of(set->quorum.attached_disks());
    const Numbers mirrors = numbers_of(set->quorum.attached_disks(Role::kMirror));
    record.mutable_counted()->Assign(there.begin(), there.end());
    record.clear_counted_before();
    record.mutable_mirrors()->Assign(mirrors.begin(), mirrors.end());
    set->quorum.resume(std::move(record));
    co_return Result<void>{};
}

// Used only by the planted bug kStaleMirror, which the simulator must find.
Task<void> trust_first_log(DiskQuorum* quorum) {
    auto ranked = co_await rank_mirrors(quorum->attached_disks());
    std::ranges::sort(ranked, {}, [](const MirrorProgress& one) {
        return std::pair(!one.has_log, one.attached_disk->number);
    });
    for (const MirrorProgress& one : ranked)
        one.attached_disk->role = &one == ranked.data() ? Role::kMirror : Role::kNone;
}

// Says why the metadata store in the fast directory (the optional one on an SSD) does not match the
// log on the disks, or returns "" if it does.
Task<std::string_view> fast_store_mismatch(SetState* set, bool is_copy) {
    const SetRecord record = set->quorum.record();
    if (set->options.fast_dir.empty() || record.store_key() != record.set_id()) co_return "";
    const ScannedPath scanned = co_await set->search.scan_path(set->options.fast_dir);
    if (!scanned.label || !scanned.is_of(record)) co_return "";
    const SetRecord& its = scanned.label->record();
    const bool is_ahead = is_later(its, record) || has_diverged(its, record);
    if (!record.may_be_stale()) {
        if (its.era() < record.era()) co_return "were recovered without";
        // The disks were restored from a backup. The store names shards that they do not have.
        co_return is_ahead ? "are older than" : "";
    }
    // In a recovery the current mirrors may be lost, and then the store is all that is left of
    // their changes. But it must not be preferred to disks that come from a backup.
    const AttachedDisks mirrors = set->quorum.attached_disks(Role::kMirror);
    if (!is_copy || mirrors.empty() || its.number() <= record.number()) co_return "";
    const bool is_only_metadata = co_await surely_lacks_metadata(mirrors.front()->disk());
    co_return is_only_metadata ? "" : "are older than";
}

// The node counts as a copy only if most of its disks were copied, so that moving one disk to a new
// drive does not make it one.
Task<Result<void>> write_first_records(SetState* set, std::vector<Present> present,
                                       bool has_moved) {
    const bool is_copy = 2 * std::ranges::count_if(present, was_copied) > std::ssize(present);
    const std::string_view mismatch = co_await fast_store_mismatch(set, is_copy);
    const bool drops_store = !mismatch.empty();
    if (drops_store) {
        LOG_WARN("disks", "the disks {} {}: the metadata is made anew from them", mismatch,
                 set->options.fast_dir);
    }
    // repeat() writes each label with its old birth. A label may stop showing that it is a copy
    // only together with the record that says so, which change() writes below.
    const auto swap_births = [&present] {
        for (Present& disk : present) disk.attached_disk->birth.Swap(disk.label.mutable_birth());
    };
    swap_births();
    auto repeated = co_await set->quorum.repeat();
    swap_births();
    CO_TRY(repeated);
    DiskQuorum::Change how = [&](SetRecord* record) {
        if (is_copy) *record->mutable_birth() = new_birth(&set->process->random);
        if (drops_store) record->clear_store_key();
        // The recorded paths are from before the move or copy, so they may lead to the originals.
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
    co_return co_await set->quorum.change(std::move(how));
}

// Handles disks that fail only now: a file system that has become read-only shows its label, but
// takes no write.
Task<Result<void>> write_to_enough(SetState* set, std::vector<Present> present, bool has_moved,
                                   bool may_accept) {
    auto done = co_await write_first_records(set, present, has_moved);
    const DiskQuorum& quorum = set->quorum;
    if (done || quorum.attached_disks(Role::kMirror).empty() ||
        is_write_quorum(quorum.record(), numbers_of(quorum.attached_disks())))
        co_return done;
    base::mark_test_coverage("disks.too-few-writable-at-start");
    for (const Present& disk : present) {
        if (!disk.attached_disk->works())
            set->absences[disk.attached_disk->key] = {disk.attached_disk->drive->why_cut_off(),
                                                      false};
    }
    if (!may_accept) co_return too_few_disks(set);
    done = co_await begin_new_era(set);
    CO_TRY(done);
    co_return co_await write_first_records(set, std::move(present), has_moved);
}

// Without a current mirror, attach_labelled() leaves diverged metadata in place. A recovery goes on
// with the best copy, and would overwrite the others.
Task<Result<void>> set_aside_unchosen(SetState* set, std::vector<ScannedPath> scanned_paths) {
    auto ranked = co_await rank_mirrors(set->quorum.attached_disks());
    std::ranges::stable_partition(ranked, &MirrorProgress::has_log);
    const bool has_mirror = !set->quorum.attached_disks(Role::kMirror).empty();
    for (const MirrorProgress& one : ranked) {
        const bool is_chosen =
            has_mirror ? one.attached_disk->role == Role::kMirror : &one == ranked.data();
        const auto scanned =
            std::ranges::find(scanned_paths, one.attached_disk->drive, &ScannedPath::drive);
        if (is_chosen || !one.has_log || scanned == scanned_paths.end()) continue;
        if (!has_diverged(scanned->label.value_or(proto::DiskLabel()).record(),
                          set->quorum.record()))
            continue;
        const auto kept = co_await keep_other_history(*scanned);
        if (!kept && kept.error().reason != Reason::kReadOnlyFileSystem) co_return kept;
    }
    co_return Result<void>{};
}

Task<Result<void>> start_labelled(SetState* set, SearchResult found, SetRecord newest) {
    DiskQuorum& quorum = set->quorum;
    const bool has_run = quorum.has_labels();
    quorum.resume(newest);
    if (!found.node.is_zero()) set->node = found.node;
    Numbers returned;
    if (!has_run) returned = co_await returned_mirrors(found.scanned_paths, newest);
    if (set->options.only_checks)
        co_return check_start_quorum(set, found.scanned_paths, !returned.empty());
    CO_TRY_ASSIGN(auto present,
                  co_await attach_labelled(set, found.scanned_paths, has_run, returned));
    // Half of the disks suffice for a record of this process: had another process started since, it
    // would have left its record on at least one of them.
    const Numbers there = numbers_of(quorum.attached_disks());
    const bool are_enough = quorum.has_written(newest) ? is_write_quorum(newest, there)
                                                       : is_start_quorum(newest, there);
    Result<void> done;
    const bool is_recovery = set->options.accepts_too_few && !has_run;
    if (const std::optional<NewDisk> next = set->options.replacement; next && is_recovery) {
        const ScannedPath scanned = co_await set->search.scan_path(next->path);
        if (identify(scanned, newest, set->node) == nullptr) {
            done = co_await check_new_disk(set, *next, scanned);
            if (done) done = co_await check_file_system(set, scanned.drive);
        }
        CO_TRY(done);
    }
    if (is_recovery || !returned.empty())
        done = co_await set_aside_unchosen(set, found.scanned_paths);
    CO_TRY(done);
    if (are_enough || is_recovery) done = co_await replace_read_only_mirrors(set, is_recovery);
    CO_TRY(done);
    const bool are_too_few = !are_enough || quorum.attached_disks(Role::kMirror).empty();
    if (are_too_few && !is_recovery) co_return too_few_disks(set);
    if (are_too_few || !returned.empty()) done = co_await begin_new_era(set);
    if (base::simulator_injects(base::Bug::kStaleMirror)) co_await trust_first_log(&quorum);
    if (done)
        done = co_await write_to_enough(set, std::move(present), found.has_moved, is_recovery);
    const std::string store = quorum.record().store_key();
    const bool lacks_store = !set->working(store) && store != newest.set_id();
    if (done) done = co_await set->resync.sync_mirrors(lacks_store);
    CO_TRY(done);
    if (!has_run) co_await renew_label_files(set);
    for (const ScannedPath& scanned : found.scanned_paths) {
        const Entry* const entry = identify(scanned, quorum.record(), set->node);
        if (scanned.label || entry == nullptr || set->working(entry->key())) continue;
        (void)co_await reattach(set, scanned, *entry);  // after a failure the disk stays out of use
    }
    co_return done;
}

}  // namespace

Task<Result<void>> start_set(SetState* set) {
    std::optional<SetRecord> newest;
    if (set->quorum.has_labels()) newest = set->quorum.record();
    CO_TRY_ASSIGN(SearchResult found,
                  co_await set->search.survey(newest, set->quorum.attached_disks()));
    if (found.record && (!newest || is_later(*found.record, *newest))) newest = found.record;
    if (newest) co_return co_await start_labelled(set, std::move(found), std::move(*newest));
    found.scanned_paths.resize(set->options.paths.size());
    const bool has_node =
        std::ranges::contains(found.scanned_paths.front().names, "hamster.format");
    const bool has_several = found.scanned_paths.size() > 1 || !set->options.fast_dir.empty();
    const bool is_new = set->options.may_make && !has_node && has_several;
    auto starting = is_new ? create_set(set, std::move(found.scanned_paths))
                           : start_unlabelled(set, std::move(found.scanned_paths));
    co_return co_await std::move(starting);
}

}  // namespace hamster::disks
