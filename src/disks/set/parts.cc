#include "disks/set/parts.h"

#include <algorithm>
#include <utility>

#include "base/log.h"
#include "base/reason.h"
#include "disks/set/former.h"

namespace hamster::disks {

using runtime::Task;

namespace {

constexpr std::uint64_t kRoomToStartBytes = 512 << 10;  // a piece of node/reserve.h

// Until the node runs, nobody else looks after the reserve.
Task<bool> make_room_on(SetParts* set, SeatPtr seat) {
    if (!set->is_starting) {
        if (!set->options.make_room) co_return false;
        co_return co_await set->options.make_room(set->id_of(seat->number, seat->key));
    }
    const auto file = co_await seat->disk()->open("reserve", runtime::Disk::Mode::kReadWrite);
    const std::uint64_t size = file ? (*file)->size().value_or(0) : 0;
    if (size == 0) co_return false;
    auto done = co_await (*file)->truncate(size - std::min(size, kRoomToStartBytes));
    if (done) done = co_await (*file)->sync();
    if (done) done = co_await seat->disk()->settle_space();
    co_return done.has_value();
}

}  // namespace

SetParts::SetParts(runtime::World* world, runtime::Drives* all, SetOptions given)
    : process(world),
      drives(all),
      options(std::move(given)),
      ledger(world, [this](SeatPtr seat) { return make_room_on(this, std::move(seat)); }) {}

base::DiskId SetParts::id_of(std::uint32_t number, std::string_view key) const {
    if (number == 1) return base::first_disk_of(node);
    return base::DiskId::from_bytes(key).value_or(base::DiskId{});
}

const Entry* SetParts::entry_of(base::DiskId id) const {
    for (const Entry& entry : ledger.record().disks()) {
        if (id_of(entry.number(), entry.key()) == id) return &entry;
    }
    return nullptr;
}

SeatPtr SetParts::working(std::string_view key) const {
    const SeatPtr seat = fast && fast->key == key ? fast : ledger.seat_with(key);
    return seat && seat->works() ? seat : nullptr;
}

std::string SetParts::new_key() const {
    return std::string(process->random.id<base::DiskId>().view());
}

void SetParts::note_absence(const Entry& entry, const std::vector<Sight>& sights) {
    const auto there = std::ranges::find(sights, entry.path(), &Sight::path);
    if (there == sights.end()) {
        absences[entry.key()] = {"no path has its label. If it has moved, name it in -disks", true};
        return;
    }
    const std::optional<Error>& error = there->error;
    absences[entry.key()] = {why_no_disk(*there, ledger.record()),
                             !error || error->code == Code::kNotFound, true};
}

Task<Result<void>> lock_drive(std::shared_ptr<runtime::Drive> drive) {
    const auto file = co_await drive->disk().open("lock", runtime::Disk::Mode::kCreate);
    if (!file && file.error().reason == Reason::kNoPermission) {
        co_return fail(
            Code::kDenied,
            fmt::format("the node's user may not write to {}. Give it to that user with `chown -R`",
                        drive->path()));
    }
    CO_TRY(file);
    auto locked = drive->disk().lock("lock");
    if (locked || locked.error().code != Code::kConflict) co_return locked;
    co_return fail(Code::kConflict,
                   fmt::format("another hamster process holds the lock in {}: stop that one first. "
                               "If none runs, a read or a write still hangs there",
                               drive->path()));
}

Task<Result<SeatPtr>> open_seat(std::shared_ptr<runtime::Drive> drive, Entry entry,
                                std::optional<proto::SetRecord> fresh) {
    if (fresh) {
        proto::DiskLabel label;
        label.set_key(entry.key());
        *label.mutable_record() = std::move(*fresh);
        CO_TRY(co_await create_label(&drive->disk(), std::move(label)));
    }
    auto file =
        co_await drive->disk().open(std::string(kLabelFile), runtime::Disk::Mode::kReadWrite);
    if (!file && file.error().reason == Reason::kReadOnlyFileSystem)
        file = co_await drive->disk().open(std::string(kLabelFile), runtime::Disk::Mode::kRead);
    CO_TRY(file);
    const auto inode = co_await drive->disk().inode(std::string(kLabelFile));
    CO_TRY(inode);
    auto seat = std::make_shared<Seat>();
    seat->drive = std::move(drive);
    seat->key = entry.key();
    seat->number = entry.number();
    seat->label = std::move(*file);
    seat->birth = birth_of(*inode);
    co_return seat;
}

Task<Result<SeatPtr>> seat_again(Sight sight, Entry entry, proto::SetRecord record) {
    auto done = co_await lock_drive(sight.drive);
    // Its label and its copy of the metadata still count for this start: see read_only.h.
    if (!done && done.error().reason == Reason::kReadOnlyFileSystem)
        done = sight.drive->disk().lock("lock");
    CO_TRY(done);
    std::optional<proto::SetRecord> fresh;
    bool has_other_history = true;
    if (sight.label) {
        CO_TRY_ASSIGN(const auto now,
                      co_await read_label(&sight.drive->disk(), std::string(kLabelFile)));
        if (is_later(now.record(), record)) {
            co_return fail(
                Code::kConflict,
                fmt::format("another process has used {} meanwhile: start this node again",
                            sight.path));
        }
        has_other_history = may_have_other_history(now, record);
    } else {
        fresh = record;
    }
    if (has_other_history) done = co_await keep_other_history(sight);
    CO_TRY(done);
    co_return co_await open_seat(sight.drive, std::move(entry), std::move(fresh));
}

}  // namespace hamster::disks
