#include "disks/set/enrollment.h"

#include <algorithm>
#include <utility>

#include "base/log.h"
#include "base/reached.h"
#include "disks/directory_check.h"
#include "disks/disk_set.h"
#include "disks/mirror/lineage.h"
#include "disks/set/former_disks.h"
#include "disks/set/label_renewal.h"
#include "disks/set/mirror_policy.h"

namespace hamster::disks {

using proto::SetRecord;
using runtime::Task;

namespace {

// Releases that read only lower formats know nothing of labels.
constexpr std::uint64_t kLabelsFromFormat = 15;

std::unexpected<Error> refuse_path(std::string_view path, std::string_view why) {
    return fail(Code::kInvalid,
                fmt::format("{} cannot become a disk: {}. Nothing has been changed", path, why));
}

// If the other disks were restored from a snapshot, a returning disk can have a diverged record
// that is numbered as high as the one in use, or higher, in the same era (which rises when an
// operator accepts too few disks). A start could prefer that record. So the label goes before the
// disk's metadata is set aside, or a crash would leave that record without metadata. The disk then
// returns like any that has lost its label.
Task<Result<void>> drop_competing_label(ScannedPath* scanned, SetRecord in_use) {
    if (!scanned->label) co_return Result<void>{};
    const SetRecord& its = scanned->label->record();
    if (its.era() != in_use.era() || is_later(in_use, its) || !has_diverged(its, in_use)) {
        co_return Result<void>{};
    }
    LOG_WARN("disks",
             "{} was used after the state that the other disks have, so those were restored from a "
             "snapshot or backup. Later changes are lost, unless `hamster history` lists them",
             scanned->path);
    base::mark_test_coverage("disks.competing-label-is-dropped");
    CO_TRY(co_await scanned->drive->disk().remove(std::string(kLabelFile)));
    CO_TRY(co_await scanned->drive->disk().sync_dir(""));
    scanned->label.reset();
    co_return Result<void>{};
}

struct DiskPath {
    std::string path;
    runtime::Device device;
};

Result<void> check_place(const DiskPath& place, const std::vector<DiskPath>& others,
                         bool allows_same_device) {
    constexpr std::string_view kAdvice =
        "Is its disk mounted? If you want it there, add -same-device. For development and CI, the "
        "image hamster-dev takes it as it is";
    if (!place.path.starts_with('/') || place.path.size() > kMostPathBytes) {
        return refuse_path(
            place.path,
            fmt::format("its path must begin with / and have at most {} bytes", kMostPathBytes));
    }
    for (const DiskPath& other : others) {
        if (is_within(place.path, other.path) || is_within(other.path, place.path)) {
            return refuse_path(place.path, "it overlaps with " + other.path);
        }
        if (!allows_same_device && share_device(place.device, other.device)) {
            return refuse_path(place.path, fmt::format("it lies on the same device as {}. {}",
                                                       other.path, kAdvice));
        }
    }
    if (allows_same_device || !place.device.is_system) return {};
    return refuse_path(place.path, fmt::format("it lies on the device of the system. {}", kAdvice));
}

std::vector<DiskPath> place_of_fast_dir(const SetOptions& options) {
    if (options.fast_dir.empty()) return {};
    return {{options.fast_dir, {}}};
}

std::unexpected<Error> too_many_disks() {
    return fail(Code::kInvalid, fmt::format("a node has at most {} disks", kMostDisksInSet));
}

Task<Result<void>> check_new_store(DiskSearch* search, const SetOptions* options,
                                   std::vector<ScannedPath> scanned_paths) {
    if (std::ssize(scanned_paths) > kMostDisksInSet) co_return too_many_disks();
    const ScannedPath& first = scanned_paths.front();
    for (const ScannedPath& scanned : scanned_paths) {
        if (scanned.error && scanned.error->code != Code::kNotFound) {
            co_return fail(
                scanned.error->code, scanned.error->reason,
                fmt::format("no disk of a node was found, and {} cannot be read ({}). Check "
                            "cables, mounts and permissions. Nothing has been changed",
                            scanned.path, scanned.error->context));
        }
        CO_TRY(check_not_unmounted(*options, scanned));
        const bool is_begun = &scanned == &first && !scanned.error &&
                              std::ranges::contains(scanned.names, "hamster.founding");
        if (!is_begun && !is_vacant(scanned, true))
            co_return refuse_path(scanned.path, why_no_disk(scanned, {}));
    }
    // The first path may lie on the system's device if it has no sibling among the paths, like
    // /var/lib/hamster. But /mnt/disk1 beside /mnt/disk2 on that device is a disk that is not
    // mounted.
    const bool stands_apart =
        std::ranges::count(scanned_paths, parent_of(first.path),
                           [](const ScannedPath& one) { return parent_of(one.path); }) == 1;
    std::vector<DiskPath> places = place_of_fast_dir(*options);
    for (const ScannedPath& scanned : scanned_paths) {
        CO_TRY_ASSIGN(const auto device, co_await search->device_of(scanned.path));
        const DiskPath place{scanned.path, device};
        CO_TRY(check_place(place, places,
                           options->allows_same_device || (&scanned == &first && stands_apart)));
        places.push_back(place);
    }
    co_return Result<void>{};
}

// The first record of a set. Its first disk is the only mirror (holder of the Raft log), and has
// the metadata store. The `counted` disks are those that count for the quorum, and `named` has the
// hashes of the paths of recent command lines.
Task<SetRecord> first_record(SetState* set, std::vector<std::shared_ptr<runtime::Drive>> drives) {
    SetRecord record;
    record.set_set_id(set->new_key());
    for (const auto& drive : drives) {
        Entry* const entry = record.add_disks();
        record.set_last_number(record.last_number() + 1);
        entry->set_key(set->new_key());
        entry->set_number(record.last_number());
        describe(*drive, entry);
        record.add_counted(entry->number());
    }
    record.add_mirrors(1);
    record.set_wanted_mirrors(usual_mirrors(drives.size()));
    record.set_store_key(record.disks(0).key());
    record.add_named(sum_of(set->options.paths.front()));
    const auto inode = co_await drives.front()->disk().inode(std::string(kBirthOfNode));
    *record.mutable_birth() = inode ? birth_of(*inode) : new_birth(&set->process->random);
    co_return record;
}

// Labels the single directory of a node. Its `AttachedDisk` object is kept, because files are open
// on it.
Task<Result<void>> label_single_disk(SetState* set) {
    if (set->quorum.has_labels()) co_return Result<void>{};
    const AttachedDiskPtr attached_disk = set->disk.store();
    CO_TRY(co_await lock_drive(attached_disk->drive));
    SetRecord record = co_await first_record(set, std::vector(1, attached_disk->drive));
    record.set_number(1);
    CO_TRY_ASSIGN(auto labelled,
                  co_await attach_disk(attached_disk->drive, record.disks(0), record));
    attached_disk->key = labelled->key;
    attached_disk->label = std::move(labelled->label);
    attached_disk->birth = labelled->birth;
    attached_disk->drive->guard(set->options.hang_limit);
    set->quorum.resume(std::move(record));
    co_return co_await set->resync.renew_mirror_state();
}

// Creates the directory if it is missing, and locks it. Then it checks under the lock that the
// content has not changed since the scan.
Task<Result<std::shared_ptr<runtime::Drive>>> claim(SetState* set, ScannedPath scanned) {
    if (!scanned.drive) {
        scanned = co_await set->search.scan_path(scanned.path, true);
        if (!is_vacant(scanned, false))
            co_return refuse_path(scanned.path, why_no_disk(scanned, {}));
    }
    // A fast directory comes here at every start, and is new only without its label.
    if (!scanned.label || scanned.label->key() != set->quorum.record().set_id()) {
        CO_TRY(co_await check_file_system(set, scanned.drive));
    }
    CO_TRY(co_await lock_drive(scanned.drive));
    const std::string before = scanned.content();
    CO_TRY_ASSIGN(scanned.names, co_await scanned.drive->disk().list(""));
    if (scanned.content() != before)
        co_return refuse_path(scanned.path, "another process writes there");
    co_return scanned.drive;
}

Task<Result<void>> check_fast_dir(SetState* set, ScannedPath scanned) {
    const SetRecord record = set->quorum.record();
    CO_TRY(check_not_unmounted(set->options, scanned));
    const bool is_known = record.fast().path() == scanned.path;
    if (scanned.label && scanned.label->key() == record.set_id()) {
        // `is_elsewhere` means that the path is from before the disks were moved or copied.
        if (!is_known || !record.fast().is_elsewhere()) co_return Result<void>{};
        co_return fail(
            Code::kInvalid,
            "it belongs to the node of which this one is a copy. Name an empty directory");
    }
    if (!is_vacant(scanned, true)) co_return fail(Code::kInvalid, why_no_disk(scanned, record));
    CO_TRY_ASSIGN(const auto device, co_await set->search.device_of(scanned.path));
    if (is_known && device.is_system && !record.fast().is_system()) {
        co_return fail(
            Code::kInvalid,
            "it is empty, and lies on the device of the system now. Is its disk mounted?");
    }
    for (const Entry& entry : record.disks()) {
        if (is_within(scanned.path, entry.path()))
            co_return fail(Code::kInvalid, "it lies within the disk " + entry.path());
    }
    if (set->quorum.has_labels()) co_return Result<void>{};
    const ScannedPath home = co_await set->search.scan_path(set->options.paths.front());
    // The format of the data directory follows the cluster's level (its format version).
    if (home.format >= kLabelsFromFormat) co_return Result<void>{};
    co_return fail(Code::kInvalid,
                   "it needs a higher level. Start this node again when the level has risen");
}

}  // namespace

proto::FileBirth new_birth(runtime::Random* random) {
    proto::FileBirth birth;
    birth.set_born_ns(random->next() | 1U);
    birth.set_number(birth.born_ns());
    birth.set_is_number_lasting(true);
    return birth;
}

bool is_vacant(const ScannedPath& scanned, bool may_create) {
    return scanned.error ? may_create && scanned.error->code == Code::kNotFound
                         : scanned.content().empty();
}

Result<void> check_not_unmounted(const SetOptions& options, const ScannedPath& scanned) {
    const bool is_unmade =
        is_vacant(scanned, true) || std::ranges::contains(scanned.names, "hamster.founding");
    return is_unmade && options.check_mounted ? options.check_mounted(scanned.path)
                                              : Result<void>{};
}

Task<Result<void>> check_file_system(SetState* set, std::shared_ptr<runtime::Drive> drive) {
    if (!drive || set->options.is_for_development) co_return Result<void>{};
    co_return co_await require_fit_file_system(&drive->disk());
}

Task<Result<void>> check_disks_of_new_node(runtime::Drives* drives, SetOptions options) {
    DiskSearch search(drives, &options, true);
    CO_TRY_ASSIGN(SearchResult found, co_await search.survey(std::nullopt));
    found.scanned_paths.resize(options.paths.size());
    if (found.record || std::ranges::contains(found.scanned_paths.front().names, "hamster.format"))
        co_return Result<void>{};
    co_return co_await check_new_store(&search, &options, std::move(found.scanned_paths));
}

// A label with record number 0 counts as an empty directory. So all disks get their labels before
// any of them becomes part of the node.
Task<Result<void>> create_set(SetState* set, std::vector<ScannedPath> scanned_paths) {
    auto done = co_await check_new_store(&set->search, &set->options, scanned_paths);
    CO_TRY(done);
    std::vector<std::shared_ptr<runtime::Drive>> drives;
    for (const ScannedPath& scanned : scanned_paths) {
        CO_TRY_ASSIGN(auto drive, co_await claim(set, scanned));
        drives.push_back(std::move(drive));
    }
    SetRecord record = co_await first_record(set, drives);
    for (Entry& entry : *record.mutable_disks()) entry.set_is_new(true);
    record.set_allows_same_device(set->options.allows_same_device);
    for (const Entry& entry : record.disks()) {
        auto attached_disk = co_await attach_disk(drives[entry.number() - 1], entry, record);
        if (!attached_disk) co_return fail(attached_disk.error(), entry.path());
        if (entry.number() == 1) (*attached_disk)->role = Role::kMirror;
        set->quorum.attach(*attached_disk);
    }
    set->quorum.resume(std::move(record));
    done = co_await set->quorum.change(nullptr);
    if (done) done = co_await set->resync.renew_mirror_state();
    co_return done;
}

Task<Result<void>> reattach(SetState* set, ScannedPath scanned, Entry entry) {
    if (set->working(entry.key())) co_return Result<void>{};
    // The disk may have been rolled back meanwhile, so it must not get a record that still lists it
    // as a mirror.
    CO_TRY(co_await set->quorum.settle());
    auto locked = co_await lock_drive(scanned.drive);
    if (!locked && locked.error().code == Code::kConflict) {
        locked.error().context = "it hangs: a write has not ended, and keeps it locked";
    }
    if (locked) locked = co_await drop_competing_label(&scanned, set->quorum.record());
    auto attached_disk = locked.transform([] { return AttachedDiskPtr(); });
    if (attached_disk)
        attached_disk = co_await reattach_disk(std::move(scanned), entry, set->quorum.record());
    if (!attached_disk) {
        set->absences[entry.key()] = {attached_disk.error().context, false};
        co_return std::unexpected(attached_disk.error());
    }
    set->quorum.attach(*attached_disk);
    // This fails while too few disks are back for a quorum. They return one by one, so that is no
    // error.
    (void)co_await set->quorum.change(nullptr);
    if (!(*attached_disk)->works())
        co_return fail(Code::kIo, (*attached_disk)->drive->why_cut_off());
    co_return Result<void>{};
}

Task<Result<void>> check_new_disk(SetState* set, NewDisk disk, ScannedPath scanned) {
    const SetRecord& record = set->quorum.record();
    CO_TRY(check_not_unmounted(set->options, scanned));
    const bool was_removed =
        scanned.label && scanned.is_of(record) && scanned.label->key() != record.set_id();
    if (!was_removed && !is_vacant(scanned, disk.may_create))
        co_return refuse_path(disk.path, why_no_disk(scanned, record));
    if (record.disks_size() >= kMostDisksInSet) co_return too_many_disks();
    CO_TRY_ASSIGN(const auto device, co_await set->search.device_of(disk.path));
    std::vector<DiskPath> places = place_of_fast_dir(set->options);
    for (const AttachedDiskPtr& attached_disk : set->quorum.attached_disks())
        places.push_back({attached_disk->drive->path(), attached_disk->drive->device()});
    co_return check_place({disk.path, device}, places, disk.allows_same_device);
}

Task<Result<std::string>> add_disk(SetState* set, NewDisk disk) {
    DiskQuorum& quorum = set->quorum;
    const ScannedPath scanned = co_await set->search.scan_path(disk.path);
    if (const Entry* const known = identify(scanned, quorum.record(), set->node)) {
        const Entry entry = *known;
        if (set->working(entry.key())) {
            co_return fail(
                Code::kAlreadyExists,
                fmt::format("{} has disk d{}, which is in use already", disk.path, entry.number()));
        }
        CO_TRY(co_await reattach(set, scanned, entry));
        co_return entry.key();
    }
    auto done = co_await check_new_disk(set, disk, scanned);
    CO_TRY(done);
    CO_TRY_ASSIGN(const auto drive, co_await claim(set, scanned));
    if (scanned.label && may_have_other_history(*scanned.label, quorum.record()))
        done = co_await keep_other_history(scanned);
    if (done) done = co_await label_single_disk(set);
    CO_TRY(done);
    Entry entry;
    entry.set_key(set->new_key());
    entry.set_number(std::max(quorum.record().last_number(), disk.after_number) + 1);
    if (!disk.replaces.is_zero()) entry.set_replaces(std::string(disk.replaces.view()));
    entry.set_is_new(true);
    describe(*drive, &entry);
    auto attached_disk = co_await attach_disk(drive, entry, quorum.record());
    if (!attached_disk) co_return fail(attached_disk.error(), disk.path);
    DiskQuorum::Change how = [&](SetRecord* record) {
        *record->add_disks() = entry;
        record->set_last_number(entry.number());
        if (disk.allows_same_device) record->set_allows_same_device(true);
        quorum.attach(*attached_disk);
    };
    done = co_await quorum.change(std::move(how));
    if (!done) quorum.detach(entry.key());
    CO_TRY(done);
    co_return entry.key();
}

// The fast directory's key is the id of the set. The store in it may be of any age.
Task<Result<void>> attach_fast_dir(SetState* set) {
    const ScannedPath scanned = co_await set->search.scan_path(set->options.fast_dir);
    auto done = co_await check_fast_dir(set, scanned);
    CO_TRY(done);
    CO_TRY_ASSIGN(const auto drive, co_await claim(set, scanned));
    done = co_await label_single_disk(set);
    CO_TRY(done);
    Entry entry;
    entry.set_key(set->quorum.record().set_id());
    describe(*drive, &entry);
    std::optional<SetRecord> fresh;
    if (!scanned.is_of(set->quorum.record())) fresh = set->quorum.record();
    CO_TRY_ASSIGN(auto attached_disk, co_await attach_disk(drive, entry, fresh));
    done = co_await write_mirror_state(attached_disk->label.get(),
                                       MirrorState());  // tests whether it accepts writes
    if (!done && done.error().code != Code::kNoSpace) co_return done;
    DiskQuorum::Change how = [&entry](SetRecord* record) { *record->mutable_fast() = entry; };
    done = co_await set->quorum.change(std::move(how));
    // During a recovery its label keeps the old record, which shows that the store belongs to the
    // previous era.
    if (done && !set->quorum.record().may_be_stale())
        (void)co_await label_fast_dir(set, attached_disk);
    // The store may have to be rebuilt from a checkpoint from now on, so compare all copies.
    if (done && fresh) done = co_await set->resync.scrub();
    if (done) set->fast = attached_disk;
    co_return done;
}

}  // namespace hamster::disks
