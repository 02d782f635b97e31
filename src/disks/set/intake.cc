#include "disks/set/intake.h"

#include <algorithm>
#include <utility>

#include "base/log.h"
#include "disks/disk_set.h"
#include "disks/set/choice.h"
#include "disks/set/former.h"
#include "disks/set/renewal.h"

namespace hamster::disks {

using proto::SetRecord;
using runtime::Task;

namespace {

// meta::kHasDisksFrom. Releases that read lower formats know no labels.
constexpr std::uint64_t kLabelsFromFormat = 15;

std::unexpected<Error> refuse_path(std::string_view path, std::string_view why) {
    return fail(Code::kInvalid,
                fmt::format("{} cannot become a disk: {}. Nothing has been changed", path, why));
}

bool is_vacant(const Sight& sight, bool may_create) {
    return sight.error ? may_create && sight.error->code == Code::kNotFound
                       : sight.content().empty();
}

struct Place {
    std::string path;
    runtime::Device device;
};

Result<void> check_place(const Place& place, const std::vector<Place>& others,
                         bool allows_same_device) {
    constexpr std::string_view kAdvice =
        "Is its disk mounted? If you want it there, add -same-device. For development and CI, the "
        "image hamster-dev takes it as it is";
    if (!place.path.starts_with('/') || place.path.size() > kMostPathBytes) {
        return refuse_path(
            place.path,
            fmt::format("its path must begin with / and have at most {} bytes", kMostPathBytes));
    }
    for (const Place& other : others) {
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

std::vector<Place> place_of_fast_dir(const SetOptions& options) {
    if (options.fast_dir.empty()) return {};
    return {{options.fast_dir, {}}};
}

std::unexpected<Error> too_many_disks() {
    return fail(Code::kInvalid, fmt::format("a node has at most {} disks", kMostDisksInSet));
}

Task<Result<void>> check_new_store(Search* search, const SetOptions* options,
                                   std::vector<Sight> sights) {
    if (std::ssize(sights) > kMostDisksInSet) co_return too_many_disks();
    const Sight& first = sights.front();
    for (const Sight& sight : sights) {
        if (sight.error && sight.error->code != Code::kNotFound) {
            co_return fail(
                sight.error->code, sight.error->reason,
                fmt::format("no disk of a node was found, and {} cannot be read ({}). Check "
                            "cables, mounts and permissions. Nothing has been changed",
                            sight.path, sight.error->context));
        }
        CO_TRY(check_not_unmounted(*options, sight));
        const bool is_begun = &sight == &first && !sight.error &&
                              std::ranges::contains(sight.names, "hamster.founding");
        if (!is_begun && !is_vacant(sight, true))
            co_return refuse_path(sight.path, why_no_disk(sight, {}));
    }
    // /var/lib/hamster may lie on the system's device. /mnt/disk1 beside /mnt/disk2 is not mounted.
    const bool stands_apart =
        std::ranges::count(sights, parent_of(first.path),
                           [](const Sight& one) { return parent_of(one.path); }) == 1;
    std::vector<Place> places = place_of_fast_dir(*options);
    for (const Sight& sight : sights) {
        CO_TRY_ASSIGN(const auto device, co_await search->device_of(sight.path));
        const Place place{sight.path, device};
        CO_TRY(check_place(place, places,
                           options->allows_same_device || (&sight == &first && stands_apart)));
        places.push_back(place);
    }
    co_return Result<void>{};
}

// Of a set whose first disk has all there is.
Task<SetRecord> first_record(SetParts* set, std::vector<std::shared_ptr<runtime::Drive>> drives) {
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

// Labels the single directory of a node. Its `Seat` object is kept, because files are open on it.
Task<Result<void>> label_lone_disk(SetParts* set) {
    if (set->ledger.has_labels()) co_return Result<void>{};
    const SeatPtr seat = set->disk.store();
    CO_TRY(co_await lock_drive(seat->drive));
    SetRecord record = co_await first_record(set, std::vector(1, seat->drive));
    record.set_number(1);
    CO_TRY_ASSIGN(auto labelled, co_await open_seat(seat->drive, record.disks(0), record));
    seat->key = labelled->key;
    seat->label = std::move(labelled->label);
    seat->birth = labelled->birth;
    seat->drive->guard(set->options.hang_limit);
    set->ledger.resume(std::move(record));
    co_return co_await set->resync.renew_tally();
}

// Makes the directory if it is missing, and locks it. It is still what it was when it was judged.
Task<Result<std::shared_ptr<runtime::Drive>>> claim(SetParts* set, Sight sight) {
    if (!sight.drive) {
        sight = co_await set->search.look_at(sight.path, true);
        if (!is_vacant(sight, false)) co_return refuse_path(sight.path, why_no_disk(sight, {}));
    }
    CO_TRY(co_await lock_drive(sight.drive));
    const std::string before = sight.content();
    auto names = co_await sight.drive->disk().list("");
    CO_TRY_ASSIGN(sight.names, names);
    if (sight.content() != before)
        co_return refuse_path(sight.path, "another process writes there");
    co_return sight.drive;
}

Task<Result<void>> check_fast_dir(SetParts* set, Sight sight) {
    const SetRecord record = set->ledger.record();
    CO_TRY(check_not_unmounted(set->options, sight));
    const bool is_known = record.fast().path() == sight.path;
    if (sight.label && sight.label->key() == record.set_id()) {
        if (!is_known || !record.fast().is_elsewhere()) co_return Result<void>{};
        co_return fail(
            Code::kInvalid,
            "it belongs to the node of which this one is a copy. Name an empty directory");
    }
    if (!is_vacant(sight, true)) co_return fail(Code::kInvalid, why_no_disk(sight, record));
    CO_TRY_ASSIGN(const auto device, co_await set->search.device_of(sight.path));
    if (is_known && device.is_system && !record.fast().is_system()) {
        co_return fail(
            Code::kInvalid,
            "it is empty, and lies on the device of the system now. Is its disk mounted?");
    }
    for (const Entry& entry : record.disks()) {
        if (is_within(sight.path, entry.path()))
            co_return fail(Code::kInvalid, "it lies within the disk " + entry.path());
    }
    if (set->ledger.has_labels()) co_return Result<void>{};
    const Sight home = co_await set->search.look_at(set->options.paths.front());
    if (home.format >= kLabelsFromFormat) co_return Result<void>{};
    co_return fail(
        Code::kInvalid,
        fmt::format("it needs level {}. Start this node again when the cluster has that level",
                    kLabelsFromFormat));
}

}  // namespace

proto::FileBirth new_birth(runtime::Random* random) {
    proto::FileBirth birth;
    birth.set_born_ns(random->next() | 1U);
    birth.set_number(birth.born_ns());
    birth.set_is_number_lasting(true);
    return birth;
}

Result<void> check_not_unmounted(const SetOptions& options, const Sight& sight) {
    const bool is_unmade =
        is_vacant(sight, true) || std::ranges::contains(sight.names, "hamster.founding");
    return is_unmade && options.check_mounted ? options.check_mounted(sight.path) : Result<void>{};
}

Task<Result<void>> check_disks_of_new_node(runtime::Drives* drives, SetOptions options) {
    Search search(drives, &options, true);
    CO_TRY_ASSIGN(Survey found, co_await search.survey(std::nullopt));
    found.sights.resize(options.paths.size());
    if (found.record || std::ranges::contains(found.sights.front().names, "hamster.format"))
        co_return Result<void>{};
    co_return co_await check_new_store(&search, &options, std::move(found.sights));
}

// A label with record number 0 counts as an empty directory. So all disks get their labels before
// any of them becomes part of the node.
Task<Result<void>> found_set(SetParts* set, std::vector<Sight> sights) {
    auto done = co_await check_new_store(&set->search, &set->options, sights);
    CO_TRY(done);
    std::vector<std::shared_ptr<runtime::Drive>> drives;
    for (const Sight& sight : sights) {
        CO_TRY_ASSIGN(auto drive, co_await claim(set, sight));
        drives.push_back(std::move(drive));
    }
    SetRecord record = co_await first_record(set, drives);
    for (Entry& entry : *record.mutable_disks()) entry.set_is_new(true);
    record.set_allows_same_device(set->options.allows_same_device);
    for (const Entry& entry : record.disks()) {
        auto seat = co_await open_seat(drives[entry.number() - 1], entry, record);
        if (!seat) co_return fail(seat.error(), entry.path());
        if (entry.number() == 1) (*seat)->role = Role::kMirror;
        set->ledger.seat(*seat);
    }
    set->ledger.resume(std::move(record));
    done = co_await set->ledger.change(nullptr);
    if (done) done = co_await set->resync.renew_tally();
    co_return done;
}

Task<Result<void>> take_back(SetParts* set, Sight sight, Entry entry) {
    if (set->working(entry.key())) co_return Result<void>{};
    // The disk may have been rolled back meanwhile, so it must not get a record that still lists it
    // as a mirror.
    CO_TRY(co_await set->ledger.settle());
    auto locked = co_await lock_drive(sight.drive);
    if (!locked && locked.error().code == Code::kConflict) {
        locked.error().context = "it hangs: a write has not ended, and keeps it locked";
    }
    auto seat = locked.transform([] { return SeatPtr(); });
    if (seat) seat = co_await seat_again(std::move(sight), entry, set->ledger.record());
    if (!seat) {
        set->absences[entry.key()] = {seat.error().context, false};
        co_return std::unexpected(seat.error());
    }
    set->ledger.seat(*seat);
    (void)co_await set->ledger.change(nullptr);  // it may take more disks; they come one by one
    if (!(*seat)->works()) co_return fail(Code::kIo, (*seat)->drive->why_cut_off());
    co_return Result<void>{};
}

Task<Result<void>> check_new_disk(SetParts* set, NewDisk disk, Sight sight) {
    const SetRecord& record = set->ledger.record();
    CO_TRY(check_not_unmounted(set->options, sight));
    const bool was_removed =
        sight.label && sight.is_of(record) && sight.label->key() != record.set_id();
    if (!was_removed && !is_vacant(sight, disk.may_create))
        co_return refuse_path(disk.path, why_no_disk(sight, record));
    if (record.disks_size() >= kMostDisksInSet) co_return too_many_disks();
    CO_TRY_ASSIGN(const auto device, co_await set->search.device_of(disk.path));
    std::vector<Place> places = place_of_fast_dir(set->options);
    for (const SeatPtr& seat : set->ledger.seats())
        places.push_back({seat->drive->path(), seat->drive->device()});
    co_return check_place({disk.path, device}, places, disk.allows_same_device);
}

Task<Result<std::string>> add_disk(SetParts* set, NewDisk disk) {
    Ledger& ledger = set->ledger;
    const Sight sight = co_await set->search.look_at(disk.path);
    if (const Entry* const known = identify(sight, ledger.record(), set->node)) {
        const Entry entry = *known;
        if (set->working(entry.key())) {
            co_return fail(
                Code::kAlreadyExists,
                fmt::format("{} has disk d{}, which is in use already", disk.path, entry.number()));
        }
        CO_TRY(co_await take_back(set, sight, entry));
        co_return entry.key();
    }
    auto done = co_await check_new_disk(set, disk, sight);
    CO_TRY(done);
    CO_TRY_ASSIGN(const auto drive, co_await claim(set, sight));
    if (sight.label && may_have_other_history(*sight.label, ledger.record()))
        done = co_await keep_other_history(sight);
    if (done) done = co_await label_lone_disk(set);
    CO_TRY(done);
    Entry entry;
    entry.set_key(set->new_key());
    entry.set_number(std::max(ledger.record().last_number(), disk.after_number) + 1);
    if (!disk.replaces.is_zero()) entry.set_replaces(std::string(disk.replaces.view()));
    entry.set_is_new(true);
    describe(*drive, &entry);
    auto seat = co_await open_seat(drive, entry, ledger.record());
    if (!seat) co_return fail(seat.error(), disk.path);
    Ledger::Change how = [&](SetRecord* record) {
        *record->add_disks() = entry;
        record->set_last_number(entry.number());
        if (disk.allows_same_device) record->set_allows_same_device(true);
        ledger.seat(*seat);
    };
    done = co_await ledger.change(std::move(how));
    if (!done) ledger.unseat(entry.key());
    CO_TRY(done);
    co_return entry.key();
}

// Its key is the id of the set. What lies there may be of any age.
Task<Result<void>> attach_fast_dir(SetParts* set) {
    const Sight sight = co_await set->search.look_at(set->options.fast_dir);
    auto done = co_await check_fast_dir(set, sight);
    CO_TRY(done);
    CO_TRY_ASSIGN(const auto drive, co_await claim(set, sight));
    done = co_await label_lone_disk(set);
    CO_TRY(done);
    Entry entry;
    entry.set_key(set->ledger.record().set_id());
    describe(*drive, &entry);
    std::optional<SetRecord> fresh;
    if (!sight.is_of(set->ledger.record())) fresh = set->ledger.record();
    CO_TRY_ASSIGN(auto seat, co_await open_seat(drive, entry, fresh));
    done = co_await write_tally(seat->label.get(), Tally());  // does it take a write?
    if (!done && done.error().code != Code::kNoSpace) co_return done;
    Ledger::Change how = [&entry](SetRecord* record) { *record->mutable_fast() = entry; };
    done = co_await set->ledger.change(std::move(how));
    // During a recovery its old record must go on showing that the store is of the era before.
    if (done && !set->ledger.record().may_be_stale()) (void)co_await label_fast_dir(set, seat);
    if (done && fresh) done = co_await set->resync.scrub();  // a checkpoint may be needed now
    if (done) set->fast = seat;
    co_return done;
}

}  // namespace hamster::disks
